using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>
/// The services of a node that are polled for liveness. If one hangs, the poll does not reach those after it.
/// </summary>
internal enum WatchedService
{
    /// <summary>The replica of the state log.</summary>
    Replica,

    /// <summary>The CRM, if it runs on this node.</summary>
    Crm,

    /// <summary>The LRM.</summary>
    Lrm,

    /// <summary>The supervisor of all the CRM's fence operations.</summary>
    FencingSupervisor,

    /// <summary>An actor that fences a single node.</summary>
    Fencing,

    /// <summary>An actor that manages a single guest.</summary>
    Resource,
}

/// <summary>A hung service.</summary>
/// <typeparam name="T">Identifies a service.</typeparam>
/// <param name="Service">The service.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Silence">For how long it has processed no message.</param>
internal sealed record HungService<T>(T Service, WatchedService Kind, TimeSpan Silence)
{
    /// <summary>
    /// Whether all of the node's services are restarted, since no supervisor can restart this one alone. The guests
    /// keep running and are adopted. An actor for a single guest or node is only reported: a restart would put all
    /// others at risk.
    /// </summary>
    public bool EndsAll => Kind is not (WatchedService.Fencing or WatchedService.Resource);

    /// <summary>A sentence for operators.</summary>
    /// <param name="node">The service's node.</param>
    /// <param name="name">The name that distinguishes it from others of its kind.</param>
    public string Describe(NodeName node, string name) => FormattableString.Invariant(
        $"{node}: {KindName} ({name}) is hung and has processed no message for {Silence.TotalSeconds:0} s; ")
        + (EndsAll
            ? "restarting this node's services; its guests keep running"
            : "its orders are delayed; restart this node's daemon if this persists");

    private string KindName => Kind switch
    {
        WatchedService.Replica => "the replica of the state log",
        WatchedService.Crm => "the CRM",
        WatchedService.Lrm => "the LRM",
        WatchedService.FencingSupervisor => "the fencing supervisor",
        WatchedService.Fencing => "a fencing actor",
        WatchedService.Resource => "a resource actor",
        _ => throw new InvariantViolation($"{Kind} is no known service of a node"),
    };
}

/// <summary>Detects hung services: those that have answered no liveness poll for too long.</summary>
/// <typeparam name="T">Identifies a service.</typeparam>
/// <param name="LookedAt">The time of the last check, on the monotonic clock.</param>
/// <param name="Limit">How long a service may stay silent: <see cref="ServiceSilence.LimitOf" />.</param>
internal sealed record ServiceSilence<T>(TimeSpan LookedAt, TimeSpan Limit)
    where T : notnull
{
    private readonly record struct Known(WatchedService Kind, TimeSpan At, bool IsReported);

    private ImmutableDictionary<T, Known> Services { get; init; } = ImmutableDictionary<T, Known>.Empty;

    /// <summary>A service has answered.</summary>
    /// <returns>Whether this is its first answer.</returns>
    public (ServiceSilence<T> Next, bool IsNew) Answer(T service, WatchedService kind, TimeSpan now) =>
        (this with { Services = Services.SetItem(service, new Known(kind, now, IsReported: false)) }, !Services.ContainsKey(service));

    /// <summary>A service has stopped.</summary>
    public ServiceSilence<T> Forget(T service) => this with { Services = Services.Remove(service) };

    /// <summary>Checks for hung services.</summary>
    /// <returns>Those that have not been reported yet, ordered by kind.</returns>
    public (ServiceSilence<T> Next, ImmutableList<HungService<T>> Hung) Look(TimeSpan now)
    {
        // If the watcher itself was suspended, it could not receive answers, so all timers restart.
        var wasSuspended = now - LookedAt > ServiceSilence.Interval * 2;
        var known = wasSuspended
            ? Services.SetItems(Services.Select(s => KeyValuePair.Create(s.Key, s.Value with { At = now })))
            : Services;
        var hung = known.Where(s => now - s.Value.At >= Limit && !s.Value.IsReported).OrderBy(s => s.Value.Kind).ToList();
        return (
            this with
            {
                LookedAt = now,
                Services = known.SetItems(hung.Select(s => KeyValuePair.Create(s.Key, s.Value with { IsReported = true }))),
            },
            [.. hung.Select(s => new HungService<T>(s.Key, s.Value.Kind, now - s.Value.At))]);
    }
}

/// <summary>The timing of <see cref="ServiceSilence{T}"/>.</summary>
internal static class ServiceSilence
{
    /// <summary>How often services are polled.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan _shortestLimit = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How long a service may stay silent. This grows with the time for which its host may be suspended.
    /// </summary>
    /// <param name="freezeTolerance">How long a node may be suspended without being treated as dead.</param>
    public static TimeSpan LimitOf(TimeSpan freezeTolerance) =>
        3 * freezeTolerance > _shortestLimit ? 3 * freezeTolerance : _shortestLimit;

    /// <summary>
    /// How long a member's LRM may send no report before the CRM declares its node lost. The node restarts the LRM
    /// before that.
    /// </summary>
    /// <param name="freezeTolerance">How long a node may be suspended without being treated as dead.</param>
    /// <param name="silentGrace">How long any node may be silent.</param>
    public static TimeSpan LostAfter(TimeSpan freezeTolerance, TimeSpan silentGrace) =>
        new[] { 1.5 * LimitOf(freezeTolerance), silentGrace }.Max();
}
