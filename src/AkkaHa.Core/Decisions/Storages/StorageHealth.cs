using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>What people are told of a storage.</summary>
/// <param name="IsGood">Whether it is reached again; else it is not, or what runs on it is given up.</param>
/// <param name="Text">The sentence.</param>
internal sealed record StorageNews(bool IsGood, string Text);

/// <summary>
/// Whether a node takes a storage for available, with hysteresis: one slow answer does not move guests, one good one does not bring a flapping
/// storage back.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Storage">The storage's name.</param>
/// <param name="IsShared">Whether every node sees the same content there.</param>
internal sealed record StorageHealth(NodeName Node, string Storage, bool IsShared)
{
    /// <summary>What it is taken for; null before the first probe.</summary>
    public bool? IsAvailable { get; private init; }

    /// <summary>The newest good probe.</summary>
    public ProbeResult? LastGood { get; private init; }

    /// <summary>The last error, kept when it works again.</summary>
    public string? LastError { get; private init; }

    /// <summary>What the node reports of it. Before the first probe it is down: no guest is to come for the sake of a storage that may not be there.</summary>
    public StorageSight Sight => new(IsAvailable == true && RecordProblem is null, IsShared, HasFailed)
    {
        IsJustBack = BackSince is not null,
        RecordsFail = IsAvailable == true && RecordProblem is not null,
    };

    private string? RecordProblem { get; init; }

    // Whether it has been unavailable for so long that what runs on it is given up.
    private bool HasFailed { get; init; }

    private int Successes { get; init; }

    private int Failures { get; init; }

    private TimeSpan? DownSince { get; init; }

    // Since when it is available again, for as long as it may be away before it has failed.
    private TimeSpan? BackSince { get; init; }

    /// <summary>It was probed.</summary>
    /// <param name="probe">What came of it.</param>
    /// <param name="settings">How storages are probed.</param>
    /// <param name="now">The monotonic time.</param>
    public (StorageHealth Next, ImmutableList<StorageNews> News) After(ProbeResult probe, ProbeSettings settings, TimeSpan now)
    {
        var successes = probe.Succeeded ? Successes + 1 : 0;
        var failures = probe.Succeeded ? 0 : Failures + 1;
        var isAvailable = IsAvailable switch
        {
            // The first answer counts at once: a node must know before it takes guests.
            null => probe.Succeeded,
            true => failures < settings.Fall,
            false => successes >= settings.Rise,
        };
        TimeSpan? downSince = isAvailable ? null : DownSince ?? now;
        // A daemon that has just started cannot tell whether it was away before.
        var backSince = !isAvailable ? null : IsAvailable == true ? BackSince : now;
        var next = this with
        {
            IsAvailable = isAvailable,
            HasFailed = now - downSince >= settings.FailAfter,
            LastGood = probe.Succeeded ? probe : LastGood,
            LastError = probe.Error ?? probe.RecordProblem ?? LastError,
            RecordProblem = probe.Succeeded ? probe.RecordProblem : RecordProblem,
            Successes = successes,
            Failures = failures,
            DownSince = downSince,
            BackSince = now - backSince < settings.FailAfter ? backSince : null,
        };
        return (next, [.. next.NewsSince(this, settings)]);
    }

    /// <summary>
    /// It could not be probed. A node that is out of processes or files knows as little of a storage as before its first probe: no new guest comes, and none is given up.
    /// </summary>
    /// <param name="why">What the node lacks.</param>
    public (StorageHealth Next, ImmutableList<StorageNews> News) NotProbed(string why) => (
        HasFailed ? this : new StorageHealth(Node, Storage, IsShared),
        IsAvailable == true ? [new StorageNews(IsGood: false, $"{Node} cannot probe the storage {Storage}; no guest that uses it is placed there until it can: {why}")] : []);

    private IEnumerable<StorageNews> NewsSince(StorageHealth before, ProbeSettings settings)
    {
        if (IsAvailable == false && before.IsAvailable != false)
            yield return new StorageNews(
                IsGood: false,
                $"{Node} cannot access storage {Storage}; no guest that uses it is placed there: {LastError}");
        else if (Sight.RecordsFail && !before.Sight.RecordsFail)
            yield return new StorageNews(IsGood: false, $"{Node} starts no guest on storage {Storage}: {RecordProblem}");
        else if (Sight.IsUp && before.Sight.RecordsFail)
            yield return new StorageNews(IsGood: true, $"{Node} can start guests on storage {Storage} again");
        else if (IsAvailable == true && before.IsAvailable == false)
            yield return new StorageNews(IsGood: true, $"{Node} can access storage {Storage} again");
        if (HasFailed && !before.HasFailed)
        {
            yield return new StorageNews(
                IsGood: false,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{Node} has had no access to storage {Storage} for {settings.FailAfter.TotalSeconds:0} s: "
                    + $"applying each affected guest's on-storage-failure policy"));
        }
    }
}
