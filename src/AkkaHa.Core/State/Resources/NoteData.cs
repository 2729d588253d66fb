using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.State.Resources;

/// <summary>Records which data a guest has on its node, which may be dead when another one must match that.</summary>
internal sealed record NoteData(ResourceId Id, GuestData Data) : LogCommand
{
    internal Applied Apply(ClusterState state) =>
        ResourceTransitions.Change(state, Id, guest => state.With(guest with { Data = Data }));
}
