namespace AkkaHa.Core.Model;

/// <summary>How a node sees one of its storages.</summary>
/// <param name="IsUp">Whether a guest could start on it there.</param>
/// <param name="IsShared">Whether every node that has it sees the same content: only then can another node start what lies on it.</param>
/// <param name="HasFailed">Whether it has not reached it for so long that what runs on it is given up: a short outage only keeps new guests away.</param>
public readonly record struct StorageSight(bool IsUp, bool IsShared = true, bool HasFailed = false)
{
    /// <summary>Whether the node reaches it again since a short time only: other nodes may be about to.</summary>
    public bool IsJustBack { get; init; }

    /// <summary>Whether it is down only because owner records fail there. Running guests are not affected.</summary>
    internal bool RecordsFail { get; init; }

    /// <summary>Whether the node's running guests reach it.</summary>
    internal bool IsReachable => IsUp || RecordsFail;
}
