using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Detects boots that were proven dead but still respond. Their guests were started elsewhere on that proof, so disks
/// may have had two writers. This is the worst possible failure, and operators must be alerted.
/// </summary>
internal static class FalseProofs
{
    private const string Alarm = "FALSE PROOF: ";

    internal static RecordIncident? Of(ClusterState state, NodeRecord node, NodeReport report, ManagerSettings settings)
    {
        var boot = report.Session.Boot;
        if (node.Admitted != boot)
        {
            // A boot ends when the next begins, so this host is a clone or was reverted to a snapshot.
            return node.EarlierBoots.Contains(boot.Id) && report.AsOf >= node.AdmittedIndex
                ? Incident(
                    state,
                    boot,
                    $"{boot} was taken for dead since {node.Name} had started again as {node.Admitted}",
                    report,
                    "a clone of the machine is running, or it was reverted to a snapshot")
                : null;
        }

        return node is { Condition: NodeCondition.Offline, Proof: { } proof } && proof.Boot == boot
            && node.IsProvenBefore(report) && IsContradicted(node, proof, report) && !IsByReservation(proof, settings)
            ? Incident(
                state,
                boot,
                FormattableString.Invariant($"{boot} was proven off by {proof.By} (entry {node.ProvenIndex})"),
                report,
                $"run 'akkaha fence test {node.Name}' to check its devices")
            : null;
    }

    /// <summary>
    /// A status message for each node that runs in a boot that was proven off, until it reboots or is lost.
    /// </summary>
    public static IEnumerable<Problem> Problems(ClusterState state, ManagerSettings settings) =>
        from node in state.Nodes.Values
        where node is { Condition: NodeCondition.Online, Proof: { Kind: ProofKind.Device or ProofKind.Operator } }
            && node.Proof.Boot == node.Admitted && !IsByReservation(node.Proof, settings)
        let text = $"{Alarm}{node.Admitted} was proven off by {node.Proof!.By} but is running. "
            + $"Its guests' disks may have had two writers: check them. Find out what {node.Proof.By} really controls "
            + $"('akkaha fence test {node.Name}'), fix it, and restart {node.Name}."
        select new Problem(ProblemKinds.FalseProof, node.Name.Value, text);

    // A reservation leaves the host running, and keeps its guests from writing.
    private static bool IsByReservation(Proof proof, ManagerSettings settings) =>
        proof.Kind == ProofKind.Device && settings.ReservationDevices.IsSupersetOf(proof.Devices);

    // The self-fence bound proves only that the guests are dead or held; the host may stay up. A boot that was empty or
    // left cleanly may run guests again later.
    private static bool IsContradicted(NodeRecord node, Proof proof, NodeReport report) => proof.Kind switch
    {
        ProofKind.Device or ProofKind.Operator => true,
        ProofKind.Bound => report.Guests.Values.Any(g => g.MayAct && !node.Spares(g.Id)),
        ProofKind.NewBoot or ProofKind.EmptyBoot or ProofKind.CleanLeave => false,
        _ => throw new InvariantViolation($"{proof.Boot} is proven dead in the unknown way {proof.Kind}"),
    };

    private static RecordIncident? Incident(ClusterState state, Boot boot, string proof, NodeReport report, string hint)
    {
        var prefix = $"{Alarm}{proof}, and answers all the same.";
        // Record it only once, although the text changes as its guests exit.
        if (state.Incidents.Any(i => i.Text.StartsWith(prefix, StringComparison.Ordinal)))
            return null;
        var guests = report.Guests.Values.Where(g => !g.IsReleased).Select(g => g.Id).ToList();
        return new RecordIncident(
            boot.Node.Value,
            $"{prefix} Its guests may have been started elsewhere, so their disks may have had two "
            + $"writers{(guests.Count > 0 ? $"; it still runs {string.Join(", ", guests)}" : "")}. "
            + $"Stop those guests, check their disks, and find out why the proof was false: {hint}.");
    }
}
