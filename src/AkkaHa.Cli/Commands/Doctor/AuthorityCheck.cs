using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Says who has the key of the certificate authority, and whether it can be lost with one host.</summary>
internal static class AuthorityCheck
{
    public static async Task<IEnumerable<Finding>> RunAsync(NodeSettings settings, ClusterQueries cluster)
    {
        if (settings.Tls is null)
            return [];
        try
        {
            var reply = await cluster.Ask((client, node) => client.Ask(node, new CredentialsQuery())).ConfigureAwait(false);
            return reply.Book.Nodes.IsEmpty ? [] : [Of(reply.Book)];
        }
        // Another check reports that the cluster does not answer.
        catch (ClusterQueryException)
        {
            return [];
        }
    }

    internal static Finding Of(CredentialBook book)
    {
        const string Share = "To give all hosts a new one: akkaha certificate authority --replace";
        var holders = book.Nodes.Where(node => node.Value.HasAuthorityKey).Select(node => node.Key).ToList();
        var text = holders switch
        {
            [] => "No node has the key of the certificate authority. Its keeper is needed to add or replace a host, "
                + $"and to renew certificates. {Share}",
            [var only] => $"Only {only} has the key of the certificate authority. If {only} is lost, no host can "
                + $"join. {Share}",
            _ => $"The key of the certificate authority is on {string.Join(", ", holders)}.",
        };
        return new(false, text) { IsOpen = holders.Count < Math.Min(2, book.Nodes.Count) };
    }
}
