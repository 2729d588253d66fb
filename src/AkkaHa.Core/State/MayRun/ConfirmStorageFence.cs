using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State;

/// <summary>
/// Records that the storages refuse all I/O of a guest's instance on a lost boot, so the guest may start elsewhere.
/// It proves nothing about the boot or its other guests.
/// </summary>
/// <param name="Id">The guest.</param>
/// <param name="Boot">The lost boot.</param>
/// <param name="Token">The newest order for the instance that was fenced.</param>
internal sealed record ConfirmStorageFence(ResourceId Id, Boot Boot, Token Token) : LogCommand
{
    /// <summary>Whether the guest is noted in <see cref="NodeRecord.FencedGuests"/>; false before 0.6.0.</summary>
    internal bool NotesCopy { get; init; }

    internal Applied Apply(ClusterState state, LogEntry entry)
    {
        if (!MayRunTransitions.IsLost(state, Boot) || state.Nodes[Boot.Node].Fence is not { Open: true })
            return new Applied(state, $"{Boot}: it is not being fenced.");
        if (state.Resources.GetValueOrDefault(Id) is not { Migration: null } guest
            || guest.Owner?.Boot != Boot || guest.Token != Token)
            return new Applied(state, $"{Id}: the fenced instance is not its current one.");
        var host = state.Nodes[Boot.Node];
        state = NotesCopy ? state.With(host with { FencedGuests = host.FencedGuests.Add(Id) }) : state;
        guest = Suspicion.AfterProof(state, guest, Boot);
        return MayRunTransitions.Store(state, Releases.RemoveBoot(state, entry, guest, Boot, isHandedOver: false));
    }
}
