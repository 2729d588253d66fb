using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>How well a link carries a connection, from best to worst.</summary>
internal enum LinkGrade
{
    Sound,

    /// <summary>It is slow or loses frames, so connections stall at times.</summary>
    Degraded,

    /// <summary>Connections stall for good at their first full segment.</summary>
    LosesLargeFrames,

    Down,
}

/// <summary>
/// Grades one link to each node by the answers to its probes. Probes of full size have a history of their own, because
/// bit errors hit them long before the small ones. Times are monotonic.
/// </summary>
internal sealed class LinkGrades
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(IPEndPoint Address, bool IsLarge), ProbeHistory> _histories = [];

    public FrameSizes Sizes { get; } = new();

    /// <inheritdoc cref="ProbeHistory.Ask" />
    public ulong Ask(IPEndPoint address, bool isLarge, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_histories.TryGetValue((address, isLarge), out var history))
                _histories[(address, isLarge)] = history = new ProbeHistory();
            return history.Ask(now);
        }
    }

    /// <inheritdoc cref="ProbeHistory.OnAnswer" />
    public bool OnAnswer(IPEndPoint address, bool isLarge, ulong number, TimeSpan now)
    {
        lock (_lock)
            return _histories.TryGetValue((address, isLarge), out var history) && history.OnAnswer(number, now);
    }

    public bool IsSizeProbeDue(IPEndPoint address, TimeSpan now)
    {
        lock (_lock)
            return Sizes.IsDue(address, now) || _histories.GetValueOrDefault((address, true)) is { IsInDoubt: true };
    }

    /// <summary>The grade as of the last answer.</summary>
    public LinkGrade Of(IPEndPoint address)
    {
        if (Degradation(address) is not null)
            return LinkGrade.Degraded;
        return Sizes.LostSize(address) is null ? LinkGrade.Sound : LinkGrade.LosesLargeFrames;
    }

    /// <inheritdoc cref="ProbeHistory.Delay" />
    public TimeSpan DelayOf(IPEndPoint address)
    {
        lock (_lock)
            return _histories.GetValueOrDefault((address, false))?.Delay ?? TimeSpan.Zero;
    }

    /// <summary>The problem of a link that answers. Its text is the same at both ends.</summary>
    public Problem? ProblemOf(IPEndPoint address, NodeName self, NodeName peer, string link, TimeSpan now)
    {
        if (Degradation(address) is not var (since, isSlow))
            return Sizes.ProblemOf(address, self, peer, link);
        // Debounced here, because a CRM may not last that long on such a network.
        if (now - since < AlertRule.Debounce)
            return null;
        var what = isSlow
            ? FormattableString.Invariant(
                $"is slow: a round trip takes more than {ProbeHistory.SlowRoundTrip.TotalMilliseconds} ms. ")
                + "Limit the bulk traffic that fills the network, such as backups"
            : "loses frames. Check its cables, NICs and switch ports, and whether the network is full";
        var text = $"the {link} {FrameSizes.Between(self, peer)} {what}";
        return new(ProblemKinds.LinkDegraded, peer.Value, text) { Node = self };
    }

    // If small probes suffer too, a series of lost large ones says nothing about the MTU.
    private (TimeSpan Since, bool IsSlow)? Degradation(IPEndPoint address)
    {
        lock (_lock)
        {
            if (_histories.GetValueOrDefault((address, false)) is { DegradedSince: { } since } small)
                return (since, small.IsSlow);
            var large = Sizes.LostSize(address) is null ? _histories.GetValueOrDefault((address, true)) : null;
            return large is { DegradedSince: { } largeSince } ? (largeSince, large.IsSlow) : null;
        }
    }
}
