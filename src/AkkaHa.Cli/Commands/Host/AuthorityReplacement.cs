using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Credentials;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>
/// <c>akkaha certificate authority --replace</c>. After each step all nodes accept each other, so an interrupted run
/// does no harm, and another run completes it.
/// </summary>
internal sealed class AuthorityReplacement(OperatorClient client, NodeEndpoint endpoint)
{
    private const string Retry = "The cluster still works. Fix that, and run the command again.";

    /// <param name="offline">Where to keep the key; null to give it to the hosts.</param>
    /// <param name="name">The new authority's name.</param>
    /// <param name="validity">Its validity.</param>
    public async Task RunAsync(DirectoryInfo? offline, string name, TimeSpan validity)
    {
        var nodes = (await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false)).Nodes
            .RemoveAll(node => node.Facts.HasFlag(NodeFacts.AwaitsMachine));
        if (nodes.Find(node => !node.IsReachable) is { } absent)
        {
            throw new OperatorException($"Nothing was changed: {absent.Name} is not reachable, and could not return. "
                + "Bring it back, or give it up with: "
                + $"akkaha node {(absent.Condition == "arbiter" ? "remove" : "replace")} {absent.Name}");
        }

        var directory = offline ?? Directory.CreateTempSubdirectory("akkaha-authority-");
        try
        {
            var authority = new CertificateAuthority(directory.FullName, SystemClock.Instance);
            // The folder of an interrupted run is used again. Two roots with one name could be taken for each other.
            if (!authority.Exists)
                authority.Create($"{name} {SystemClock.Instance.GetUtcNow():u}", validity);
            var hosts = nodes.Where(node => offline is null && node.Condition != "arbiter").Select(node => node.Name);
            await ReplaceAsync(authority, [.. nodes.Select(node => node.Name)], [.. hosts]).ConfigureAwait(false);
        }
        finally
        {
            if (offline is null)
                directory.Delete(recursive: true);
        }
    }

    private async Task ReplaceAsync(CertificateAuthority authority, List<NodeName> nodes, List<NodeName> keyHolders)
    {
        var root = await File.ReadAllTextAsync(authority.CertificateFile).ConfigureAwait(false);
        var key = await File.ReadAllBytesAsync(authority.KeyFile).ConfigureAwait(false);
        var book = (await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false)).Book;
        foreach (var node in nodes)
            await TrustAsync(new(node, root, IsSole: false)).ConfigureAwait(false);
        var renewal = new CertificateRenewal(authority, () => book, request => client.Send(endpoint, request))
        {
            ChangesIssuer = true,
        };
        foreach (var result in (await renewal.RunAsync(nodes).ConfigureAwait(false)).Nodes)
        {
            Console.WriteLine(
                result.Outcome == RenewalOutcome.Renewed ? result.Text : throw new OperatorException($"{result.Text} {Retry}"));
        }

        var dropped = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            var request = new TrustAuthority(node, root, IsSole: true) { Key = keyHolders.Contains(node) ? [.. key] : [] };
            dropped.UnionWith((await TrustAsync(request).ConfigureAwait(false)).Dropped);
        }

        Console.WriteLine($"The nodes no longer trust {string.Join(", ", dropped.DefaultIfEmpty("any other authority"))}.");
        Console.WriteLine(keyHolders.Count > 0
            ? $"The new key is on {string.Join(", ", keyHolders)}."
            : $"The new key is only in {authority.KeyFile}. Renew with: akkaha certificate renew --folder DIRECTORY");
        Console.WriteLine("Next: give browsers and programs the new ca.pem, and issue operators' certificates anew. "
            + "If the old key has leaked, restart the daemons one by one to close existing connections.");
    }

    private async Task<AuthorityTrusted> TrustAsync(TrustAuthority request) =>
        await client.Send(endpoint, request).ConfigureAwait(false) switch
        {
            AuthorityTrusted trusted => trusted,
            var other => throw new OperatorException($"{(other as CommandRefused)?.Reason} {Retry}"),
        };
}
