using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Credentials;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha certificate list | renew | revoke</c>: the certificates of a running cluster.</summary>
internal static class ClusterCertificateCommands
{
    public static Command List()
    {
        var json = JsonOption.Create();
        const string Description = "List the certificates of the nodes, and the revocations.";
        return OperatorCommand.Create("list", Description, [], [json], parsed => async (client, endpoint, _) =>
        {
            var reply = await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false);
            if (parsed.GetValue(json))
                await JsonOption.Write(CredentialAnswers.Certificates(reply)).ConfigureAwait(false);
            else
                Print(reply.Book);
            return ExitCodes.Ok;
        });
    }

    public static Command Revoke()
    {
        var name = new Argument<string>("name") { Description = "A node, or the name in an operator's certificate." };
        var serial = new Option<string?>("--serial")
        {
            Description = "Revoke only the one with this serial number. Default: all issued to the name so far.",
        };
        var force = new Option<bool>("--force") { Description = "Also if that cuts off a node that runs guests." };
        const string Description =
            "Revoke a certificate on all nodes, and close its connections. Refused if that would cost quorum.";
        return OperatorCommand.Submitting("revoke", Description, [name], [serial, force], parsed =>
        {
            var command = CredentialAnswers.ToCommand(
                new(parsed.GetValue(name)!, parsed.GetValue(serial), parsed.GetValue(force)));
            return command.InputError() is { } error ? throw new FormatException(error) : command;
        });
    }

    public static Command Renew()
    {
        var nodes = new Argument<string[]>("nodes") { Description = "Default: all.", Arity = ArgumentArity.ZeroOrMore };
        var directory = new Option<DirectoryInfo?>("--folder")
        {
            Description = "The directory of the certificate authority on this host. Default: ask the node that has it.",
        };
        var lifetime = new Option<string?>("--for")
        {
            Description = "How long the new certificates last, such as 365d. Default: as long as the old ones.",
        };
        const string Description =
            "Give the nodes new keys and certificates, without a restart. No key leaves its host.";
        return OperatorCommand.Create("renew", Description, [nodes], [directory, lifetime], parsed =>
        {
            var named = (parsed.GetValue(nodes) ?? []).Select(Input.Node).ToList();
            var duration = Input.Duration(parsed, lifetime);
            if (duration < CertificateRenewal.MinLifetime || duration > CertificateRenewal.MaxLifetime)
                throw new FormatException($"--for is {parsed.GetValue(lifetime)}; expected 1m to 36500d.");
            var authority = parsed.GetValue(directory) is { } given
                ? new CertificateAuthority(given.FullName, SystemClock.Instance)
                : null;
            if (authority is { Exists: false })
                throw new FormatException($"{parsed.GetValue(directory)} lacks ca.pem or ca-key.pem. Check --folder.");
            return (client, endpoint, _) => Renew(client, endpoint, named, authority, duration);
        });
    }

    private static async Task<int> Renew(
        OperatorClient client, NodeEndpoint endpoint, List<NodeName> named, CertificateAuthority? authority,
        TimeSpan? lifetime)
    {
        var book = (await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false)).Book;
        var nodes = (await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false)).Nodes;
        var all = nodes.Select(node => node.Name).ToList();
        if (named.Except(all).ToList() is [var unknown, ..])
            throw new FormatException($"Unknown node {unknown}: expected {string.Join(", ", all)}.");
        var holders = named.Count > 0 ? named : all;
        var report = authority is null
            ? await client.Ask(endpoint, new RenewCertificates(Signer(), [.. holders], lifetime)).ConfigureAwait(false)
            : await new CertificateRenewal(authority, () => book, request => client.Send(endpoint, request))
            {
                Lifetime = lifetime,
            }.RunAsync(holders).ConfigureAwait(false);
        var failed = report.Nodes.FindAll(node => node.Outcome is RenewalOutcome.Failed or RenewalOutcome.Unreachable);
        foreach (var node in report.Nodes)
            await (failed.Contains(node) ? Console.Error : Console.Out).WriteLineAsync(node.Text).ConfigureAwait(false);
        if (failed.IsEmpty)
            return ExitCodes.Ok;
        throw new OperatorException(
            $"Not renewed: {string.Join(", ", failed.Select(node => node.Node))}. Fix that, and try again.");

        NodeName Signer() => nodes.Find(node =>
                node.IsReachable && book.Nodes.GetValueOrDefault(node.Name) is { HasAuthorityKey: true })?.Name
            ?? throw new OperatorException(
                "No reachable node has the key of the certificate authority (/etc/akkaha/authority). "
                + "Run this where the key is, with --folder.");
    }

    private static void Print(CredentialBook book)
    {
        var table = CommandRunner.Table("node", "serial", "expires", "remark");
        foreach (var (node, known) in book.Nodes)
        {
            var remark = book.RevocationOf(known.Current) is not null ? "revoked"
                : known.HasAuthorityKey ? "has the authority's key"
                : "";
            table.AddText(node.Value, known.Current.Serial, $"{known.Current.Expires:u}", remark);
        }

        if (book.Nodes.IsEmpty)
            Console.WriteLine("No node has reported a certificate. Is akkaha.tls set?");
        else
            AnsiConsole.Write(table);
        if (!book.Nodes.IsEmpty && !book.Nodes.Values.Any(node => node.HasAuthorityKey))
            Console.WriteLine("No node has the authority's key, so nothing renews these automatically.");
        foreach (var revocation in book.Revocations)
            Console.WriteLine($"revoked: {revocation.Describe()}");
    }
}
