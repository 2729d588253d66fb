using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>The user-facing texts of drills.</summary>
internal static class DrillTexts
{
    public static string Name(DrillKind kind) => kind switch
    {
        DrillKind.Maintenance => "maintenance",
        DrillKind.Migrate => "migrate",
        DrillKind.Crm => "crm",
        DrillKind.PowerOff => "power-off",
        DrillKind.Partition => "partition",
        DrillKind.ServiceStop => "service-stop",
        DrillKind.Storage => "storage",
        _ => throw new InvariantViolation($"the kind of drill {kind} has no name"),
    };

    /// <exception cref="FormatException">No kind has that name.</exception>
    public static DrillKind Kind(string name)
    {
        foreach (var kind in Enum.GetValues<DrillKind>())
        {
            if (Name(kind) == name)
                return kind;
        }

        throw new FormatException(
            $"'{name}' is no kind of drill: expected {string.Join(", ", Enum.GetValues<DrillKind>().Select(Name))}.");
    }

    /// <summary>The open drill's line in a node's status; null if it targets another node.</summary>
    public static string? Progress(ClusterState state, NodeName node) =>
        state.OpenDrill is { } drill && drill.Hits(node)
            ? $"drill in progress: {Name(drill.Kind)}, {Name(drill.Phase)}"
                + (drill.Interrupted is { } why ? $", interrupted: {why}" : "")
            : null;

    private static string Name(DrillPhase phase) => phase switch
    {
        DrillPhase.Preparing => "preparing",
        DrillPhase.Struck => "measuring the recovery",
        DrillPhase.Healing => "undoing the fault",
        DrillPhase.Returning => "moving guests back",
        _ => "ended",
    };

    /// <summary>Describes exactly how the fault was injected.</summary>
    public static string Method(Drill drill) => string.Join(", ", DrillRestarts.Of(drill)) is { Length: > 0 } restarted
        ? $"{Fault(drill)}; restarted instead of migrated live: {restarted}"
        : Fault(drill);

    private static string Fault(Drill drill) => drill.Kind switch
    {
        DrillKind.Maintenance => $"maintenance of {drill.Target}, begun and ended",
        DrillKind.Migrate => $"{Stake(drill)} moved live away from {drill.Target}, and back",
        DrillKind.Crm =>
            $"the acting CRM on {drill.Target} gave its place up: its node left the cluster, and joined again; guests ran on",
        DrillKind.PowerOff when drill.UsesWatchdog =>
            $"the daemon of {drill.Target} was suspended and its watchdog no longer fed, as in a hang; {Others(drill)}",
        DrillKind.PowerOff when drill.CutsPower =>
            $"the power of {drill.Target} was cut without warning, and restored after the failover; {Others(drill)}",
        DrillKind.PowerOff =>
            $"the fence devices of {drill.Target} switched its power off, as for any fence, and on again; {Others(drill)}",
        DrillKind.Partition => FormattableString.Invariant(
            $"the kernel of {drill.Target} dropped all packets from and to the addresses of the other nodes (nftables), for {drill.Lasts.TotalSeconds:0} s or until the node was off; {Others(drill)}"),
        DrillKind.ServiceStop => FormattableString.Invariant(
            $"the daemon of {drill.Target} stood still (SIGSTOP), for {drill.Lasts.TotalSeconds:0} s or until the node was off; {Others(drill)}"),
        DrillKind.Storage =>
            $"the daemon of {drill.Target} took its shared storages for lost, whatever its probes read; guests could write until they were ended there; {Others(drill)}",
        _ => throw new InvariantViolation($"the drill of {drill.Target} is of the unknown kind {drill.Kind}"),
    };

    public static string Expected(Drill drill) => drill.Kind switch
    {
        DrillKind.Maintenance or DrillKind.Migrate when drill.Issues.IsEmpty && DrillRestarts.Of(drill).Any() =>
            $"the guests leave {drill.Target} and come back; those that cannot migrate live are restarted each time",
        DrillKind.Maintenance => $"{drill.Target} is emptied while every guest runs on, and they come back",
        DrillKind.Migrate => "they run on elsewhere without a new start, and come back",
        DrillKind.Crm => FormattableString.Invariant(
            $"another CRM leads within {drill.Rto.TotalSeconds:0.#} s, and {drill.Target} is back"),
        DrillKind.Storage => FormattableString.Invariant(
            $"what runs on {drill.Target} is ended there and runs elsewhere within {drill.Rto.TotalSeconds:0.#} s, once"),
        DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop => FormattableString.Invariant(
            $"{drill.Target} is proven off, then what ran there runs elsewhere within {drill.Rto.TotalSeconds:0.#} s, once; {drill.Target} comes back"),
        _ => throw new InvariantViolation($"the drill of {drill.Target} is of the unknown kind {drill.Kind}"),
    };

    /// <summary>The timeline entry for the start of a phase, if it has one.</summary>
    internal static IEnumerable<DrillMoment> Beginning(ClusterState state, Drill drill, DrillPhase phase, DateTimeOffset at)
    {
        var text = (phase, drill.Kind) switch
        {
            (DrillPhase.Struck, DrillKind.Maintenance) => $"the maintenance of {drill.Target} begins",
            (DrillPhase.Struck, DrillKind.Migrate) => $"{Stake(drill)} move away from {drill.Target}",
            (DrillPhase.Struck, DrillKind.Crm) => $"the CRM on {drill.Target} gives its place up",
            (DrillPhase.Struck, DrillKind.PowerOff) when drill.UsesWatchdog =>
                $"{drill.Target} hangs until its watchdog resets it",
            (DrillPhase.Healing, DrillKind.PowerOff) when drill.UsesWatchdog => null,
            (DrillPhase.Struck, DrillKind.PowerOff) => $"powering off {drill.Target}",
            (DrillPhase.Struck, DrillKind.Partition) => $"{drill.Target} is to cut itself off",
            (DrillPhase.Struck, DrillKind.ServiceStop) => $"the daemon of {drill.Target} is to stand still",
            (DrillPhase.Struck, DrillKind.Storage) => $"{drill.Target} is to lose its shared storages",
            (DrillPhase.Healing, DrillKind.Storage) => $"{drill.Target} is to have its storages back",
            (DrillPhase.Healing, DrillKind.Maintenance) => $"the maintenance of {drill.Target} ends",
            (DrillPhase.Healing, DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop)
                when drill.Hosts.Any(host => !state.Nodes[host].IsOnline) => $"powering on {drill.Target}",
            (DrillPhase.Ended, _) => "the drill is over",
            _ => null,
        };
        return text is null ? [] : [new DrillMoment(at, "drill", drill.Node.Value, text)];
    }

    internal static string Loss(ResourceId guest, DiskReplica replica, TimeSpan lost) => FormattableString.Invariant(
        $"{guest} starts from its replica of {replica.SyncedAt:u}, and loses the writes of up to {lost.TotalSeconds:0} s");

    internal static string Late(Drill drill, TimeSpan took) =>
        FormattableString.Invariant(
            $"the recovery took {took.TotalSeconds:0.00} s; expected at most {drill.Rto.TotalSeconds:0.#} s");

    internal static string NotRecovered(ClusterState state, Drill drill, TimeSpan timeout)
    {
        var waiting = drill.Guests
            .Where(g => g.RunsAt is null && state.Resources.GetValueOrDefault(g.Id) is { IsWanted: true } resource
                && !DrillProgress.HasRecovered(resource, drill))
            .Select(g => $"{g.Id} ({state.Resources[g.Id].Actual.ToString().ToLowerInvariant()})").ToList();
        return FormattableString.Invariant(
            $"after {timeout.TotalSeconds:0} s {(waiting.Count > 0 ? $"{string.Join(", ", waiting)} did not run elsewhere" : $"the cluster had not dealt with it")}");
    }

    private static string Others(Drill drill) => drill.RisksAll
        ? "all that ran there was at stake"
        : "all but canaries were moved away live before, and back after";

    private static string Stake(Drill drill) => drill.RisksAll ? "all guests" : "canaries";
}
