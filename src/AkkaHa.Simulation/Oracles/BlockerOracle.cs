using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// L2: the status names a blocker for every guest that should run and waits. The oracle reads the answers that the
/// simulated operator gets, and the machines. It does not call the start check.
/// </summary>
internal sealed class BlockerOracle(OracleBoard board, SimulatedWorld world)
{
    // A guest has no blocker while its start is being committed, or before its node is missed.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(15);

    private Dictionary<ResourceId, Wait> _waits = [];

    private sealed record Wait(ResourceRecord Record, Epoch Epoch, TimeSpan Since);

    public void Shown(StatusReply status)
    {
        board.Checked();
        var before = _waits;
        _waits = [];
        if (status.IsStale || !status.IsQuorate)
            return;
        foreach (var guest in status.Resources.Where(guest => IsWaiting(guest, status) && !IsExplained(guest)))
        {
            if (board.State.Resources.GetValueOrDefault(guest.Id) is not { } record)
                continue;
            // Any entry about the guest is progress.
            var wait = before.GetValueOrDefault(guest.Id);
            if (wait is null || wait.Epoch != status.Epoch || !ReferenceEquals(wait.Record, record))
                wait = new Wait(record, status.Epoch, world.Elapsed);
            _waits[guest.Id] = wait;
            if (world.Elapsed - wait.Since >= Tolerance)
                board.Violated("L2", $"{guest.Id} waits in the state {guest.Actual}, and the status shows no blocker.");
        }
    }

    private static bool IsExplained(ResourceStatus guest) =>
        guest.Blockers.Exists(b => b.Text.Length > 0 && guest.Reason.Contains(b.Text, StringComparison.Ordinal));

    // A member that holds the guest is carrying out an order, which has a timeout of its own.
    private bool IsWaiting(ResourceStatus guest, StatusReply status)
    {
        var isInProgress = guest.Actual is not ("recovery" or "fence" or "frozen" or "error")
            && status.Nodes.Exists(node => node.Name == guest.Node && node.IsMember);
        return guest.Requested == "started" && !isInProgress && world.RunningOn(guest.Id).IsEmpty;
    }
}
