using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>An event about a storage. <c>IsGood</c> marks a recovery.</summary>
internal sealed record StorageEvent(bool IsGood, string Text);

/// <summary>
/// Tracks a storage's availability on one node, with hysteresis: one slow probe moves no guests, and one good probe
/// does not restore a flapping storage.
/// </summary>
internal sealed record StorageHealth(NodeName Node, string Storage, bool IsShared)
{
    // A qcow2 image grows by clusters of up to this size.
    private const long FullBelowBytes = 2 << 20;
    private const int HysteresisPercent = 2;

    // An array's second controller takes over within 60 s. The path checker and the probe need the rest to notice.
    private static readonly TimeSpan ControllerTakeover = TimeSpan.FromSeconds(90);

    /// <summary>Null before the first probe.</summary>
    public bool? IsAvailable { get; private init; }

    /// <summary>The newest good probe.</summary>
    public ProbeResult? LastGood { get; private init; }

    /// <summary>The last error, which is kept after recovery.</summary>
    public string? LastError { get; private init; }

    /// <summary>
    /// The status that the node reports. It is down before the first probe, so that no guest is placed on a storage
    /// that may be missing.
    /// </summary>
    public StorageSight Status => new(IsAvailable == true && RecordProblem is null, IsShared, HasFailed)
    {
        IsJustBack = IsAvailable == true && JustBackUntil is not null,
        IsFailing = IsFailing,
        Fault = IsFailing ? Fault : default,
        IsTolerated = IsFailing && IsTolerated,
        IsBackFromFailure = IsAvailable == true && HasRecentlyFailed,
        RecordsFail = IsAvailable == true && RecordProblem is not null,
        HasOnePath = IsAvailable == true && LastGood?.Multipath?.Paths == 1,
        Space = Space,
    };

    private string? RecordProblem { get; init; }

    private StorageSpace Space { get; init; }

    private bool IsFailing => IsAvailable == false && Failures > 0;

    private StorageFault Fault { get; init; }

    private bool IsTolerated { get; init; }

    private bool HasRecentlyFailed { get; init; }

    // Since when it has been down without any answer, however late.
    private TimeSpan? SilentSince { get; init; }

    // Whether on-storage-failure may apply. A storage that has just answered is no reason to kill a guest.
    private bool HasFailed { get; init; }

    private int Successes { get; init; }

    private int Failures { get; init; }

    private TimeSpan? DownSince { get; init; }

    // Until when other nodes may still be in an outage that this node has left. Null once that has passed.
    private TimeSpan? JustBackUntil { get; init; }

    /// <summary>Applies a probe's result.</summary>
    public (StorageHealth Next, ImmutableList<StorageEvent> News) After(ProbeResult probe, ProbeSettings settings, TimeSpan now)
    {
        var successes = probe.Succeeded ? Successes + 1 : 0;
        var failures = probe.Succeeded ? 0 : Failures + 1;
        var isAvailable = IsAvailable switch
        {
            // The first result counts at once: a node must know it before it accepts guests.
            null => probe.Succeeded,
            true => failures < settings.Fall,
            false => successes >= settings.Rise,
        };
        TimeSpan? downSince = isAvailable ? null : DownSince ?? now;
        // One failed probe counts: an outage that this node has hardly noticed can make other clients back off for
        // minutes. A daemon that has just started cannot know whether the storage was down before.
        var justBackUntil = !probe.Succeeded || IsAvailable == false ? now + settings.ReturnGrace
            : IsAvailable is null ? now + settings.FailAfter
            : JustBackUntil;
        var failAfter = probe.Multipath is not null && settings.FailAfter < ControllerTakeover
            ? ControllerTakeover
            : settings.FailAfter;
        // While multipath queues a killed guest's writes, the guest could not start elsewhere anyway.
        var isOverdue = now - downSince >= failAfter && (HasFailed || probe.Multipath is not { IsWaiting: true });
        var hasFailed = !probe.Succeeded && isOverdue;
        var silentSince = probe.Succeeded || probe.FollowsLateAnswer ? now : SilentSince ?? now;
        var next = this with
        {
            IsAvailable = isAvailable,
            HasFailed = hasFailed,
            Fault = probe.Fault,
            SilentSince = isAvailable ? null : silentSince,
            IsTolerated = now - silentSince < settings.Tolerance,
            HasRecentlyFailed = (hasFailed && probe.Fault is StorageFault.Hang or StorageFault.IoError)
                || (HasRecentlyFailed && now < justBackUntil),
            LastGood = probe.Succeeded ? probe : LastGood,
            LastError = probe.Error ?? probe.RecordProblem ?? LastError,
            RecordProblem = probe.Succeeded ? probe.RecordProblem : RecordProblem,
            Space = SpaceAfter(probe, settings),
            Successes = successes,
            Failures = failures,
            DownSince = downSince,
            JustBackUntil = now < justBackUntil ? justBackUntil : null,
        };
        return (next, [.. next.EventsSince(this, failAfter)]);
    }

    private StorageSpace SpaceAfter(ProbeResult probe, ProbeSettings settings)
    {
        if (probe is not { TotalBytes: > 0 and var total, UsedBytes: { } used })
            return Space;
        var limit = settings.WarnPercent - (Space == StorageSpace.Enough ? 0 : HysteresisPercent);
        return 100.0 * used / total < limit ? StorageSpace.Enough
            : total - used < FullBelowBytes ? StorageSpace.Full
            : StorageSpace.Low;
    }

    private IEnumerable<StorageEvent> EventsSince(StorageHealth before, TimeSpan failAfter)
    {
        if (IsAvailable == false && before.IsAvailable != false)
            yield return new StorageEvent(
                IsGood: false,
                $"{Node} cannot access storage {Storage}; no guest that uses it is placed there: {LastError}");
        else if (Status.RecordsFail && !before.Status.RecordsFail)
            yield return new StorageEvent(IsGood: false, $"{Node} starts no guest on storage {Storage}: {RecordProblem}");
        else if (Status.IsUp && before.Status.RecordsFail)
            yield return new StorageEvent(IsGood: true, $"{Node} can start guests on storage {Storage} again");
        else if (IsAvailable == true && before.IsAvailable == false)
            yield return new StorageEvent(IsGood: true, $"{Node} can access storage {Storage} again");
        if (HasFailed && !before.HasFailed)
        {
            yield return new StorageEvent(
                IsGood: false,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{Node} has had no access to storage {Storage} for {failAfter.TotalSeconds:0} s: "
                    + $"on-storage-failure now applies to guests whose own I/O fails"));
        }
    }
}
