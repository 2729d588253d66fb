using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Prepares a running cluster for a new machine under a known name. Standard output is the invitation's.</summary>
internal static class MachineReplacement
{
    /// <summary>The exit code of <c>setup --invite</c> that has the joining host ask its operator.</summary>
    public const int NeedsConfirmation = 3;

    /// <returns>False, with nothing changed, if an operator must first confirm that the old machine is off.</returns>
    /// <exception cref="OperatorException">The old machine may still run.</exception>
    public static async Task<bool> TryPrepareAsync(NodeSettings cluster, NodeName node, bool isConfirmed)
    {
        var endpoint = NodeEndpoint.Of(cluster);
        await using var client = OperatorClient.Start(endpoint);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var old = status.Nodes.Find(known => known.Name == node)
            ?? throw new FormatException($"The cluster has no node {node}. Check --name, or omit --replace.");
        if (old.IsReachable)
        {
            throw new OperatorException($"{node} is still up, and nothing was changed. "
                + (old.Condition == "arbiter"
                    ? "Stop its daemon first."
                    : $"Drain it with 'akkaha maintenance {node} --enable --wait', and power it off."));
        }

        if (old.Facts.HasFlag(NodeFacts.HostMayBeOn))
        {
            if (!isConfirmed)
            {
                await Console.Error.WriteLineAsync(
                    $"The old {node} may still have power. If it runs a guest that was started by hand, that guest "
                    + "would run twice. Nothing was changed. To confirm that it is off in a script, add "
                    + "--i-know-it-is-off.").ConfigureAwait(false);
                return false;
            }

            // Forced, because the new machine answers at the old one's address, and may have its BMC.
            await client.Ask(endpoint, new ConfirmOff(node, new BootId(old.Boot)) { IsForced = true })
                .ConfigureAwait(false);
        }

        // An arbiter has never been admitted to run guests.
        if (old.Boot.Length > 0 && old.Condition != "arbiter")
            await client.Ask(endpoint, new Submit(new ReplaceMachine(node))).ConfigureAwait(false);
        var book = (await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false)).Book;
        // By serial number: a revocation by name would also cover the new certificate if this clock is behind the CRM's.
        if (book.Nodes.GetValueOrDefault(node)?.Current is { } used && book.RevocationOf(used) is null)
            await client.Ask(endpoint, new Submit(new RevokeCertificate(used.Name, used.Serial))).ConfigureAwait(false);
        // It has lost its vote if quorum was forced without it.
        await client.Ask<CommandAccepted>(endpoint, new ChangeNode(node, Removes: false)).ConfigureAwait(false);
        await Console.Error.WriteLineAsync($"The old {node} is replaced, and its certificate is revoked.").ConfigureAwait(false);
        if (cluster.FenceLevels.ContainsKey(node))
        {
            await Console.Error.WriteLineAsync(
                $"!!  The fence devices of {node} must control the new machine, or guests can run twice. "
                + $"Check with 'akkaha config edit' and 'akkaha fence test {node}'.").ConfigureAwait(false);
        }

        return true;
    }
}
