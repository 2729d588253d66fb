using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Commits the terms on which a boot's guests keep running after its lease has ended. They are not part of the
/// admission, because an earlier version would silently drop them there and then prove the boot dead too early.
/// </summary>
/// <param name="Session">The session that proposes them.</param>
/// <param name="Terms">The terms.</param>
internal sealed record SetFreezeTerms(Session Session, FreezeTerms Terms) : LogCommand
{
    internal Applied Apply(ClusterState state, LogEntry entry)
    {
        if (state.Nodes.GetValueOrDefault(Session.Node) is not { IsOnline: true } node || node.Session != Session)
            return new Applied(state, $"{Session.Node}: it is not online in that session.");
        if (node.Freeze?.Revision >= Terms.Revision)
            return new Applied(state, $"{Session.Node}: these or newer freeze terms are already committed.");

        var slot = node.HeartbeatSlot > 0 ? node.HeartbeatSlot : state.Roster.SlotFor(node.Name, state.Nodes.Values);
        // Voters restart the self-fence bound here, so it covers a lease that was extended under the old terms.
        return state.With(node with { Freeze = Terms, HeartbeatSlot = slot, TermsIndex = entry.Index });
    }
}
