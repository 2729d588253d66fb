using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Model;

/// <summary>The status of a storage on one node.</summary>
/// <param name="IsUp">Whether a guest could start on it there.</param>
/// <param name="IsShared">Whether all nodes see the same content, so that its guests can start elsewhere.</param>
/// <param name="HasFailed">
/// Whether it has been down for <see cref="ProbeSettings.FailAfter"/>. A shorter outage only blocks new starts.
/// </param>
internal readonly record struct StorageSight(bool IsUp, bool IsShared = true, bool HasFailed = false)
{
    /// <summary>Whether it has only just recovered here, so it may be about to on other nodes.</summary>
    public bool IsJustBack { get; init; }

    /// <summary>Whether its probes fail, even if not yet for as long as <c>fail-after</c>.</summary>
    internal bool IsFailing { get; init; }

    /// <summary>How its probes fail, if they do.</summary>
    internal StorageFault Fault { get; init; }

    /// <summary>Whether its probes fail, but it has answered within <see cref="ProbeSettings.Tolerance"/>.</summary>
    internal bool IsTolerated { get; init; }

    /// <summary>Whether it <see cref="IsJustBack"/> from an outage that may have cost its guests their locks.</summary>
    internal bool IsBackFromFailure { get; init; }

    /// <summary>Whether it is down only because ownership records fail. Running guests are unaffected.</summary>
    internal bool RecordsFail { get; init; }

    /// <summary>Whether the node's running guests reach it.</summary>
    internal bool IsReachable => IsUp || RecordsFail;

    /// <summary>Whether a multipath device has only one working path to it.</summary>
    internal bool HasOnePath { get; init; }

    internal StorageSpace Space { get; init; }
}

/// <summary>How much of a storage is free. A storage of unknown size has enough.</summary>
internal enum StorageSpace
{
    Enough,
    Low,
    Full,
}
