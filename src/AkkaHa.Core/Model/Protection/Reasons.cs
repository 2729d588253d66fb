using System.Collections.Immutable;
using AkkaHa.Core.Model.Problems;
using static AkkaHa.Core.Model.Protection.ProtectionState;
using static AkkaHa.Core.Model.Protection.Question;

namespace AkkaHa.Core.Model.Protection;

/// <summary>A possible answer to a question. Its name is part of the API.</summary>
internal sealed record Reason(string Name, Question Question, ProtectionState State, string Meaning)
{
    /// <summary>
    /// The failure that the guest would not survive, or what it would lose, although it is protected.
    /// </summary>
    public string? NotCovered { get; init; }

    /// <summary>The problems that report its cause. While none is listed, the verdict raises its own.</summary>
    internal ImmutableList<ProblemKind> ReportedAs { get; init; } = [];

    /// <summary>Whether it means that no node is known to take the guest. Old evidence alone does not.</summary>
    public bool RefusesTarget => Question is Standby or Start or Room && (State == Unprotected || IsPending);

    /// <summary>Whether a node that might take the guest has yet to say so.</summary>
    public bool IsPending { get; init; }
}

/// <summary>Every reason of a verdict.</summary>
internal static class Reasons
{
    private static readonly List<Reason> _all = [];

    public static IReadOnlyList<Reason> All => _all;

    public static Reason Armed { get; } = Add(new("armed", Managed, Protected, "HA keeps it running"));

    public static Reason NoVerdict { get; } = Add(new("no-verdict", Managed, Unknown, "no CRM has given a verdict"));

    public static Reason NotRunning { get; } =
        Add(new("not-running", Managed, Unprotected, "down, or not taken over yet"));

    public static Reason Ignored { get; } = Add(
        new("ignored", Managed, Unprotected, "HA does not recover ignored guests"), ProblemKinds.GuestIgnored);

    public static Reason Disabled { get; } =
        Add(new("disabled", Managed, Unprotected, "HA does not recover disabled guests"));

    public static Reason Disarmed { get; } =
        Add(new("disarmed", Managed, Unprotected, "the cluster is disarmed"), ProblemKinds.Disarmed);

    public static Reason ShuttingDown { get; } = Add(
        new("cluster-shutdown", Managed, Unprotected, "the cluster is shutting down"), ProblemKinds.ClusterShutdown);

    public static Reason DaemonStopped { get; } = Add(
        new("daemon-stopped", Managed, Unprotected, "the host's daemon is stopped, or not armed again yet"),
        ProblemKinds.DaemonStopped, ProblemKinds.ArmingPending);

    public static Reason SpareVote { get; } =
        Add(new("spare-vote", Quorum, Protected, "the other votes are a majority"));

    public static Reason NoQuorum { get; } = Add(
        new("no-quorum", Quorum, Unprotected, "the cluster would lose quorum"),
        ProblemKinds.NoSpareVote, ProblemKinds.VoteSilent, ProblemKinds.VoteMismatch, ProblemKinds.DaemonStopped);

    public static Reason DeviceAndWatchdog { get; } =
        Add(new("device-and-watchdog", Fencing, Protected, "the host has a tested fence device and a watchdog"));

    public static Reason StorageFence { get; } =
        Add(new("storage-fence", Fencing, Protected, "Ceph can fence the guest"));

    public static Reason DeviceOnly { get; } =
        Add(new("device-only", Fencing, Protected, "the host has a tested fence device, but no proving watchdog")
        {
            NotCovered = "a loss of mains that also takes down the host's fence device",
        });

    public static Reason WatchdogOnly { get; } =
        Add(new("watchdog-only", Fencing, Protected, "the host has a watchdog, but no tested fence device")
        {
            NotCovered = "a power cut or hang while the host's daemon is stopped",
        });

    public static Reason ZoneWatchdog { get; } =
        Add(new("zone-watchdog", Fencing, Protected, "the host's watchdog proves it off without any device")
        {
            NotCovered = "a shared storage that fails with the zone",
        });

    public static Reason DeviceInZone { get; } = Add(
        new("device-in-zone", Fencing, Unprotected, "the host has no proving watchdog, and devices fail with a zone"));

    public static Reason DeviceUntested { get; } =
        Add(new("device-untested", Fencing, Unknown, "the host's fence device has no recent test"));

    public static Reason DeviceFailed { get; } = Add(
        new("device-failed", Fencing, Unprotected, "the host's fence device fails, and it has no proving watchdog"),
        ProblemKinds.FenceDeviceFailed, ProblemKinds.FenceDeviceDistrusted);

    public static Reason DeviceHeldUp { get; } = Add(
        new("device-held-up", Fencing, Unprotected, "the host's fence device is no proof while another host is silent"),
        ProblemKinds.NodeDown, ProblemKinds.DaemonStopped);

    public static Reason NoFencing { get; } = Add(
        new("no-fencing", Fencing, Unprotected, "nothing can prove the host off"),
        ProblemKinds.NoFencing, ProblemKinds.ArmingPending);

    public static Reason NeedsOperator { get; } =
        Add(new("needs-operator", Fencing, Unprotected, "an operator would have to confirm or approve the fence"));

    public static Reason TrialPassed { get; } =
        Add(new("trial-passed", Standby, Protected, "the target has started a trial guest"));

    public static Reason StandbyOnline { get; } =
        Add(new("standby-online", Standby, Protected, "another host is online; no trial start is known"));

    public static Reason TrialOverdue { get; } =
        Add(new("trial-overdue", Standby, Unknown, "the target has no recent trial start"));

    public static Reason StandbySilent { get; } =
        Add(new("standby-silent", Standby, Unknown, "the target has no recent report"));

    public static Reason StandbyAwaited { get; } =
        Add(new("standby-awaited", Standby, Unknown, "a host has not reported yet") { IsPending = true });

    public static Reason NoStandby { get; } = Add(
        new("no-standby", Standby, Unprotected, "no other host can start a guest"),
        ProblemKinds.HypervisorDown, ProblemKinds.CannotStart);

    public static Reason ChecksPassed { get; } =
        Add(new("checks-passed", Start, Protected, "the target's checks find nothing against it"));

    public static Reason Comparing { get; } = Add(
        new("comparing", Start, Unknown, "the other hosts are still comparing the data") { IsPending = true },
        ProblemKinds.StorageDiffers, ProblemKinds.DiskDiffers);

    public static Reason NotPlaced { get; } =
        Add(new("not-placed-yet", Start, Unknown, "it has just started or moved, and has no forecast yet"));

    public static Reason PowerUnread { get; } = Add(
        new("power-unread", Start, Unknown, "a host that lacks its start guard is off, but may have power again"),
        ProblemKinds.NodeDown);

    public static Reason UnknownSetting { get; } =
        Add(new("unknown-setting", Start, Unknown, "it has a setting that AkkaHa cannot judge"));

    public static Reason StartUnasked { get; } = Add(new("no-candidate", Start, Unknown, "there is no host to ask"));

    public static Reason CannotStart { get; } =
        Add(new("cannot-start", Start, Unprotected, "no other host can start it"));

    public static Reason Blocked { get; } =
        Add(new("blocked", Start, Unprotected, "its start would be blocked"), ProblemKinds.NoFailover);

    public static Reason RehearsalFailed { get; } =
        Add(new("rehearsal-failed", Start, Unprotected, "its rehearsal failed"), ProblemKinds.RehearsalFailed);

    public static Reason NoUplink { get; } =
        Add(new("no-uplink", Start, Unprotected, "the target has no uplink"), ProblemKinds.UplinkDown);

    public static Reason Fits { get; } = Add(new("fits", Room, Protected, "it fits on the target"));

    public static Reason Overcommit { get; } =
        Add(new("overcommit", Room, Protected, "it fits on the target by the memory that the guests really use")
        {
            NotCovered = "overcommit: guests that grow beyond the memory that they use now",
        });

    public static Reason RoomUnasked { get; } = Add(new("no-target", Room, Unknown, "there is no host to ask"));

    public static Reason NoRoom { get; } =
        Add(new("no-room", Room, Unprotected, "capacity or rules keep it off the other hosts"));

    public static Reason Replicated { get; } =
        Add(new("replicated", Identity, Protected, "its host reports no change that is not replicated"));

    public static Reason ReplicaLags { get; } =
        Add(new("replica-lags", Identity, Protected, "it restarts from a replica of its disks")
        {
            NotCovered = "the writes since the last replication",
        });

    public static Reason HostSilent { get; } =
        Add(new("host-silent", Identity, Unknown, "the host has no recent report"), ProblemKinds.NodeDown);

    public static Reason NotReplicated { get; } = Add(
        new("not-replicated", Identity, Unprotected, "what runs differs from what is replicated"),
        ProblemKinds.NoFailover);

    public static Reason? Find(string name) => _all.Find(reason => reason.Name == name);

    private static Reason Add(Reason reason, params ProblemKind[] reportedAs)
    {
        _all.Add(reason with { ReportedAs = [.. reportedAs] });
        return _all[^1];
    }
}
