using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>The services of a node that are asked now and then whether they still take messages. Where one hangs, no question reaches those after it.</summary>
public enum WatchedService
{
    /// <summary>The replica of the state log.</summary>
    Replica,

    /// <summary>The CRM, where it is on this node.</summary>
    Crm,

    /// <summary>The LRM.</summary>
    Lrm,

    /// <summary>What looks after all fencing of the CRM.</summary>
    FencingSupervisor,

    /// <summary>One of those that fence a single node.</summary>
    Fencing,

    /// <summary>One of those that serve a single guest.</summary>
    Resource,
}

/// <summary>A service that hangs.</summary>
/// <typeparam name="T">What stands for a service.</typeparam>
/// <param name="Service">The service.</param>
/// <param name="Kind">What it does.</param>
/// <param name="Silence">For how long it has taken no message.</param>
public sealed record HungService<T>(T Service, WatchedService Kind, TimeSpan Silence)
{
    /// <summary>
    /// Whether all services of the node are started anew, since no supervisor can restart it alone. The guests live on and are adopted. For one that serves a single guest
    /// or a single node that would put all the others at risk: people are only told.
    /// </summary>
    public bool EndsAll => Kind is not (WatchedService.Fencing or WatchedService.Resource);

    /// <summary>The sentence for people.</summary>
    /// <param name="node">Its node.</param>
    /// <param name="name">What tells it apart from others of its kind.</param>
    public string Describe(NodeName node, string name) => FormattableString.Invariant(
        $"{node}: {Word} ({name}) is hung and has processed no message for {Silence.TotalSeconds:0} s; ")
        + (EndsAll
            ? "restarting this node's services; its guests keep running"
            : "its orders are delayed; restart this node's daemon if this persists");

    private string Word => Kind switch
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

/// <summary>Which services of a node hang: they have been asked again and again, and take no message for too long.</summary>
/// <typeparam name="T">What stands for a service.</typeparam>
/// <param name="LookedAt">When they were looked at last, on the monotonic clock.</param>
/// <param name="Limit">How long one may stay silent: <see cref="ServiceSilence.LimitOf" />.</param>
public sealed record ServiceSilence<T>(TimeSpan LookedAt, TimeSpan Limit)
    where T : notnull
{
    private readonly record struct Known(WatchedService Kind, TimeSpan At, bool IsTold);

    private ImmutableDictionary<T, Known> Services { get; init; } = ImmutableDictionary<T, Known>.Empty;

    /// <summary>A service has answered.</summary>
    /// <returns>Whether it answers for the first time.</returns>
    public (ServiceSilence<T> Next, bool IsNew) Answer(T service, WatchedService kind, TimeSpan now) =>
        (this with { Services = Services.SetItem(service, new Known(kind, now, IsTold: false)) }, !Services.ContainsKey(service));

    /// <summary>A service has ended.</summary>
    public ServiceSilence<T> Forget(T service) => this with { Services = Services.Remove(service) };

    /// <summary>Looks who hangs.</summary>
    /// <returns>Those that have not been told yet, in the order of their kinds.</returns>
    public (ServiceSilence<T> Next, ImmutableList<HungService<T>> Hung) Look(TimeSpan now)
    {
        // Who stood still himself could hear nobody meanwhile.
        var known = now - LookedAt > ServiceSilence.Interval * 2 ? Services.SetItems(Services.Select(s => KeyValuePair.Create(s.Key, s.Value with { At = now }))) : Services;
        var hung = known.Where(s => now - s.Value.At >= Limit && !s.Value.IsTold).OrderBy(s => s.Value.Kind).ToList();
        return (
            this with { LookedAt = now, Services = known.SetItems(hung.Select(s => KeyValuePair.Create(s.Key, s.Value with { IsTold = true }))) },
            [.. hung.Select(s => new HungService<T>(s.Key, s.Value.Kind, now - s.Value.At))]);
    }
}

/// <summary>The times of <see cref="ServiceSilence{T}"/>.</summary>
public static class ServiceSilence
{
    /// <summary>How often services are asked.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan _shortestLimit = TimeSpan.FromSeconds(20);

    /// <summary>How long a service may stay silent. On a host that may stand still for long, its services may, too.</summary>
    /// <param name="freezeTolerance">How long a node may stand still without being taken for dead.</param>
    public static TimeSpan LimitOf(TimeSpan freezeTolerance) => 3 * freezeTolerance > _shortestLimit ? 3 * freezeTolerance : _shortestLimit;

    /// <summary>How long a member's LRM may report nothing to the CRM before its node is taken for lost: its own node starts it anew before that.</summary>
    /// <param name="freezeTolerance">How long a node may stand still without being taken for dead.</param>
    public static TimeSpan LostAfter(TimeSpan freezeTolerance) => 1.5 * LimitOf(freezeTolerance);
}
