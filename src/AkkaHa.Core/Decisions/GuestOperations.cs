using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Decisions;

/// <summary>Reads the guests' operations from the nodes' reports.</summary>
internal static class GuestOperations
{
    /// <summary>The operation on a copy of the guest, and its node; null if there is none.</summary>
    public static (GuestOperation Operation, NodeName Node)? OperationOn(this Observations seen, ResourceId id)
    {
        foreach (var (node, report) in seen.Reports)
        {
            if (report.Of(id) is { IsReleased: false, Operation: { } operation })
                return (operation, node);
        }

        return null;
    }

    /// <summary>Whether a move that AkkaHa has chosen must wait, for an operation or after a failed attempt.</summary>
    public static bool DelaysMoveOf(this Observations seen, ResourceId id) =>
        seen.PausedMoves.Contains(id) || seen.OperationOn(id) is { Operation.Rule.DelaysMove: true };
}
