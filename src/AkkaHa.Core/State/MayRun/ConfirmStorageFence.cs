using System.ComponentModel;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.State;

/// <summary>
/// Records that the storages refuse all I/O of a guest's instance on a lost boot, so the guest may start elsewhere.
/// It proves nothing about the boot or its other guests.
/// </summary>
/// <param name="Id">The guest.</param>
/// <param name="Boot">The lost boot.</param>
/// <param name="Token">The newest order for the instance that was fenced.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConfirmStorageFence(ResourceId Id, Boot Boot, Token Token) : LogCommand
{
    internal Applied Apply(ClusterState state, LogEntry entry)
    {
        if (!MayRunTransitions.IsLost(state, Boot) || state.Nodes[Boot.Node].Fence is not { Open: true })
            return new Applied(state, $"{Boot}: it is not being fenced.");
        if (state.Resources.GetValueOrDefault(Id) is not { Migration: null } guest
            || guest.Owner?.Boot != Boot || guest.Token != Token)
            return new Applied(state, $"{Id}: the fenced instance is not its current one.");
        return MayRunTransitions.Store(state, Releases.RemoveBoot(state, entry, guest, Boot, isHandedOver: false));
    }
}
