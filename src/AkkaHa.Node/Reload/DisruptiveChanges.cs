using AkkaHa.Core.State;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>
/// Changes after which a restarted daemon would not be recognized by the others, so that its node would be fenced.
/// </summary>
internal static class DisruptiveChanges
{
    private const string AllTogether = "run 'akkaha disarm', change the files on all nodes, restart all daemons, "
        + "and run 'akkaha arm' (operations.md, 'Upgrade all nodes together')";

    public static IEnumerable<DisruptiveChange> Of(NodeSettings running, NodeSettings next)
    {
        foreach (var old in running.Nodes.Values)
        {
            if (next.Nodes.GetValueOrDefault(old.Name) is not { } now || (now.Host, now.Port) == (old.Host, old.Port))
                continue;
            yield return new(old.Name, $"With a new address, {old.Name} would lose contact with the other nodes and be "
                + $"fenced. Keep the old one, and run 'akkaha node remove {old.Name}'; then delete its /etc/akkaha and "
                + $"/var/lib/akkaha, renumber it, and run 'akkaha setup --join NODE' there. Or {AllTogether}.");
        }

        if (running.Tls is null ? next.Tls is not null : next.GoesWithoutTls)
            yield return new(null, $"Nodes with and without TLS would fence each other. Instead, {AllTogether}.");
        if ((running.MachineIdFile, running.BootIdFile) != (next.MachineIdFile, next.BootIdFile))
        {
            yield return new(null, $"With another machine-id-file or boot-id-file, {running.Node} would be taken for "
                + "another machine or boot. Keep them, or remove the node and join it again.");
        }
    }
}
