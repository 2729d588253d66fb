using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.State.Maintenance;

/// <summary>Guests that stop at the same time.</summary>
/// <param name="StartsBy">The time into the shutdown at which they stop even if earlier guests still run.</param>
/// <param name="Guests">The guests, each with its stop timeout.</param>
internal sealed record ShutdownStage(TimeSpan StartsBy, ImmutableSortedDictionary<ResourceId, TimeSpan> Guests);

/// <summary>
/// Shuts the whole cluster down. The CRM completes the request with a timetable, which each node can follow alone.
/// Requested states stay as they are, so the guests start again after <see cref="EndShutdown"/>.
/// </summary>
internal sealed record BeginShutdown(TimeSpan Within, bool PowersOff) : LogCommand
{
    public const string InProgress = "the cluster is shutting down";

    public static readonly TimeSpan DefaultTime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MaxHostTime = TimeSpan.FromMinutes(1);

    /// <summary>The CRM's time. It also identifies the timetable.</summary>
    public DateTimeOffset At { get; init; }

    public ImmutableList<ShutdownStage> Stages { get; init; } = [];

    /// <summary>The boots that take part. A later boot shows that the power has returned.</summary>
    public ImmutableSortedSet<Boot> Boots { get; init; } = [];

    /// <summary>When the remaining guests are killed. The rest of the time is for the hosts.</summary>
    public TimeSpan GuestDeadline => Within - HostTime;

    /// <summary>When hosts go down at the latest. The margin lets the log record the last exits.</summary>
    public TimeSpan HostDeadline => GuestDeadline + (HostTime / 4);

    /// <summary>How long the stages take if every guest uses its whole stop timeout.</summary>
    public TimeSpan TimeNeeded => TimeSpan.FromTicks(Stages.Sum(stage => stage.Guests.Values.Max().Ticks));

    private TimeSpan HostTime => Within / 5 < MaxHostTime ? Within / 5 : MaxHostTime;

    public TimeSpan Elapsed(DateTimeOffset now) => now > At ? now - At : TimeSpan.Zero;

    public Applied Apply(ClusterState state)
    {
        state = new StopRolling(InProgress).Apply(state).State;
        return DrillTransitions.Apply(state, new StopDrill(InProgress)).State with { Shutdown = this };
    }
}

/// <summary>Lets the guests start again: the hosts are back, or an operator has cancelled the shutdown.</summary>
internal sealed record EndShutdown(bool IsCancelled) : LogCommand
{
    public Applied Apply(ClusterState state)
    {
        if (state.Shutdown is null)
            return new Applied(state, "The cluster is not shutting down.");

        // Start delays and waits for dependencies count from now on.
        var waiting = state.Resources.Values.Where(guest => guest.WaitsSince is not null);
        return waiting.Aggregate(
            state with { Shutdown = null }, (next, guest) => next.With(guest with { WaitsSince = null }));
    }
}
