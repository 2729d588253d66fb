using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>Measures a recovery: until the guest runs or, if it has a health check, until that passes.</summary>
internal static class RecoveryTransitions
{
    /// <summary>The resource's recovery time once its start is confirmed.</summary>
    public static ResourceRecord Started(ResourceRecord resource, ConfirmStart command)
    {
        if (resource.AwaySince is not { } away)
            return resource.Migration is null ? resource with { UnhealthySince = null } : resource;
        // A guest that failed again before it became healthy is still in the same outage.
        return command.AwaitsHealth
            ? resource with { UnhealthySince = resource.UnhealthySince ?? away, LastAway = null }
            : resource with { UnhealthySince = null, LastAway = command.At - away ?? resource.LastAway };
    }

    public static string? Refusal(ClusterState state, ConfirmHealthy command) =>
        state.Resources.GetValueOrDefault(command.Id) is { Actual: ActualState.Started, UnhealthySince: not null } guest
        && guest.Owner == command.Session
            ? null
            : $"{command.Id}: no recovery on {command.Session.Node} waits for its health check.";

    public static Applied Apply(ClusterState state, ConfirmHealthy command)
    {
        if (Refusal(state, command) is { } refusal)
            return new Applied(state, refusal);
        var resource = state.Resources[command.Id];
        return state.With(resource with { LastAway = command.At - resource.UnhealthySince, UnhealthySince = null });
    }
}
