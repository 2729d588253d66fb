using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// Shuts a guest down and starts it again. It is a relocation to the guest's own node: the requested state stays
/// started, so the cluster finishes the restart without the client that asked for it.
/// </summary>
internal sealed record RestartResource(ResourceId Id) : LogCommand
{
    public Applied Apply(ClusterState state, LogEntry entry)
    {
        if ((OperatorTransitions.Find(state, Id, out var guest) ?? Refusal(state, guest)) is { } refusal)
            return new Applied(state, refusal);
        return state.With(guest with
        {
            Actual = ActualState.Relocating,
            Token = entry.Token,
            PreferredNode = guest.Owner!.Value.Node,
            Reason = "an operator is restarting it",
        });
    }

    private string? Refusal(ClusterState state, ResourceRecord guest) => guest switch
    {
        _ when !state.IsArmed => $"{Id}: a disarmed cluster stops and starts nothing. Run 'akkaha arm' first.",
        { Requested: not RequestedState.Started } =>
            $"{Id}: its requested state is {guest.Requested.Word()}. To start it, run: akkaha start {Id}",
        { Actual: not ActualState.Started } or { Owner: null } =>
            $"{Id}: only a running guest can be restarted, and its state is {guest.Actual.Word()}. "
            + $"See: akkaha explain {Id}",
        { Owner: { } owner } when !state.IsOpen(owner) => $"{Id}: its node {owner.Node} is not online.",
        { Evidence.IsConfinedToOwner: false } =>
            $"{Id}: a copy may be running on another node; wait until that is resolved.",
        _ => null,
    };
}
