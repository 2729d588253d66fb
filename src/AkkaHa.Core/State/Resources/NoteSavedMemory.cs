using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using static AkkaHa.Core.State.Resources.ResourceTransitions;

namespace AkkaHa.Core.State.Resources;

/// <summary>Sets <see cref="ResourceRecord.HasSavedMemory"/> as the guest's owner has reported it.</summary>
internal sealed record NoteSavedMemory(ResourceId Id, bool IsSaved) : LogCommand
{
    internal Applied Apply(ClusterState state) => Change(state, Id, guest =>
        guest is { Actual: ActualState.Started, Owner: not null } && guest.HasSavedMemory != IsSaved
            ? state.With(guest.Evidence.Saved(IsSaved))
            : new Applied(state, $"{Id}: its saved memory needs no state change."));
}
