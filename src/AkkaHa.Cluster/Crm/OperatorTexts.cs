using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Cluster.Crm;

/// <summary>Describes operator commands and their arguments for the history.</summary>
internal static class OperatorTexts
{
    public static string Of(LogCommand command, ClusterState before) => command switch
    {
        AddResource c => $"add {c.Definition.Id} with requested state {c.Requested.Word()}",
        SetResource c => $"{c.Definition.Id}: {Summary(c, before)}",
        SetRequested c =>
            $"set {c.Id} to {c.Requested.Word()}"
            + (c.Until is { } until ? FormattableString.Invariant($" until {until:yyyy-MM-dd HH:mm:ss} UTC") : ""),
        NoteDisks { Switch: { } disk } c => $"{c.Id}: it writes {disk.To} in place of {disk.From}",
        RemoveResource c => $"remove {c.Id} from HA",
        RestartResource c => $"restart {c.Id}",
        ClearError c => $"clear the error of {c.Id}",
        NoteCopy c => $"manual start or incoming migration of {c.Id} on {c.Session.Node}",
        StartOnNode c => c.Summary,
        MoveResource c => $"{(c.Kind == MoveKind.Migrate ? "migrate" : "relocate")} {c.Id} to {c.Target}",
        PutGroup { Group.Avoids: true } c => $"set group {c.Group.Name} to {c.Group.Describe()}",
        PutGroup c =>
            $"set the nodes of group {c.Group.Name} to "
            + string.Join(", ", c.Group.Nodes.Select(n => FormattableString.Invariant($"{n.Key}={n.Value}")))
            + (c.Group.Restricted ? " (restricted)" : ""),
        RemoveGroup c => $"remove group {c.Name}",
        PutAffinity { Rule.ByZone: true } c =>
            $"keep {string.Join(", ", c.Rule.Resources)} in different zones ({c.Rule.Name})",
        PutAffinity c =>
            $"keep {string.Join(", ", c.Rule.Resources)} "
            + $"{(c.Rule.Kind == AffinityKind.Together ? "together" : "apart")} ({c.Rule.Name})",
        RemoveAffinity c => $"remove rule {c.Name}",
        SetMaintenance c => $"{(c.Enable ? "enable" : "disable")} maintenance of {c.Node}",
        BeginRolling c => $"start rolling maintenance of {string.Join(", ", c.Nodes)}"
            + (c.Command.Length > 0 ? $", run '{c.Command}'" : "") + (c.Reboots ? ", reboot" : ""),
        StopRolling => "stop rolling maintenance",
        BeginShutdown c => $"stop all guests{(c.PowersOff ? " and hosts" : "")} by {c.At + c.Within:u}",
        EndShutdown => "cancel the cluster shutdown",
        SetOptions c => Summary(c.Apply(before).Options),
        BeginLeave c => $"prepare {c.Node} for {(c.Kind == LeaveKind.Reboot ? "reboot" : "shutdown")}",
        CancelLeave c => $"cancel the shutdown or reboot of {c.Node}",
        ReleaseNode c => $"release {c.Node} from quarantine",
        ReplaceMachine c => $"allow another machine to replace {c.Node}",
        ApproveFencing c => $"approve fencing of {c.Node} although many nodes are lost",
        ProveBoot c =>
            $"confirm {c.Proof.Boot.Node} as off{(c.Proof.IsForced ? ", overriding its host and fence devices" : "")}",
        JudgeDevice c => $"{(c.IsBelieved ? "trust" : "distrust")} fence device '{c.Device}' for {c.Node}",
        SwitchPower c => $"power {(c.On ? "on" : "off")} {c.Node}",
        Thaw c => $"thaw {c.Id} without waiting for its node",
        SetShutdownPolicy c => $"set the shutdown policy to {c.Policy.Word()}",
        MuteProblems { Duration.Ticks: 0 } c => $"unmute {c.Kind} {c.Subject}".TrimEnd(),
        MuteProblems c => $"mute {c.Kind} {c.Subject}".TrimEnd() + $" until {c.At + c.Duration:u}",
        SetArmed c => c.Armed ? "arm the cluster" : $"disarm the cluster: {c.Why}",
        BeginDrill c =>
            $"run a {DrillTexts.Name(c.Kind)} drill on {c.Node}{(c.RisksAll ? ", with all guests" : "")}"
            + (c.IsForced ? ", forced" : ""),
        ScheduleDrill c =>
            $"schedule a {DrillTexts.Name(c.Schedule.Kind)} drill on {c.Schedule.Node} at '{c.Schedule.Cron}' (UTC)",
        UnscheduleDrill c => $"unschedule the {DrillTexts.Name(c.Kind)} drill on {c.Node}",
        StopDrill c => $"stop the drill: {c.Why}",
        BeginRehearsal c => $"rehearse {c.Request.Subject}{(c.Request.Boots ? ", with a boot" : "")}",
        StopRehearsal c => $"stop the rehearsal: {c.Why}",
        ScheduleRehearsal c => $"schedule a rehearsal of {c.Schedule.Request.Subject} at '{c.Schedule.Cron}' (UTC)",
        UnscheduleRehearsal c => $"unschedule the rehearsal of {c.Guest?.ToString() ?? "all guests"}",
        SetConfiguration c => $"set the voters to {string.Join(", ", c.Voters.Keys)}",
        _ => command.Describe(),
    };

    /// <summary>Whether a replicated change leaves the guest's summary unchanged, such as a TPM write.</summary>
    public static bool IsRoutine(LogCommand command, ClusterState before) =>
        command is NoteDisks { Switch: null }
        || (command is SetResource { Definition: { Driver.IsFollowed: true } now }
            && before.Resources[now.Id].Definition is var old && now.Driver != old.Driver && !Changes(old, now).Any());

    private static IEnumerable<string> Changes(ResourceDefinition old, ResourceDefinition now)
    {
        if (now.Name != old.Name)
            yield return $"name {now.Name}";
        if (now.MemoryMib != old.MemoryMib)
            yield return FormattableString.Invariant($"memory {now.MemoryMib} MiB");
        if (now.Cpus != old.Cpus)
            yield return FormattableString.Invariant($"CPUs {now.Cpus}");
        if (!now.Disks.SequenceEqual(old.Disks))
            yield return $"disks {string.Join(", ", now.Disks.Select(disk => $"{disk.Storage}:{disk.Path}"))}";
        if (now.Group != old.Group)
            yield return $"group {now.Group?.Value ?? "none"}";
        if (now.Priority != old.Priority)
            yield return FormattableString.Invariant($"priority {now.Priority}");
        if (now.IsExpendable != old.IsExpendable)
            yield return now.IsExpendable ? "expendable" : "not expendable";
        if (now.IsExemptFromBalancing != old.IsExemptFromBalancing)
            yield return $"rebalance {(now.IsExemptFromBalancing ? "off" : "on")}";
        if (now.Failback != old.Failback)
            yield return $"failback {now.Failback switch { true => "on", false => "off", null => "as its group" }}";
        foreach (var (before, after) in Policies(old).Zip(Policies(now)))
        {
            if (after != before)
                yield return after;
        }

        var withoutListedChanges = WithPoliciesOf(old, now) with
        {
            Driver = old.Driver is { IsFollowed: true } ? old.Driver : now.Driver,
            Name = old.Name,
            MemoryMib = old.MemoryMib,
            Cpus = old.Cpus,
            Disks = old.Disks,
            Group = old.Group,
            Priority = old.Priority,
            IsExpendable = old.IsExpendable,
            IsExemptFromBalancing = old.IsExemptFromBalancing,
            Failback = old.Failback,
        };
        if (withoutListedChanges != old)
            yield return "other settings (akkaha resource show)";
    }

    // In the words of the options of 'akkaha set'.
    private static string[] Policies(ResourceDefinition guest) =>
    [
        Number("max-restart", guest.MaxRestart),
        Number("max-relocate", guest.MaxRelocate),
        Number("boot-order", guest.BootOrder),
        Time("start-delay", guest.StartDelay),
        Time("readiness-timeout", guest.ReadinessTimeout),
        Time("rto", guest.Rto),
        Time("rpo", guest.Rpo),
        Time("start-timeout", guest.StartTimeout, "auto"),
        Time("stop-timeout", guest.StopTimeout, "auto"),
        $"on-stop-failure {guest.OnStopFailure.Word()}",
        $"on-storage-failure {guest.OnStorageFailure.Word()}",
        $"on-shutdown {guest.OnShutdown.Word()}",
        $"after {(guest.After.IsEmpty ? "none" : string.Join(' ', guest.After))}",
    ];

    private static ResourceDefinition WithPoliciesOf(ResourceDefinition source, ResourceDefinition guest) => guest with
    {
        MaxRestart = source.MaxRestart,
        MaxRelocate = source.MaxRelocate,
        BootOrder = source.BootOrder,
        StartDelay = source.StartDelay,
        ReadinessTimeout = source.ReadinessTimeout,
        Rto = source.Rto,
        Rpo = source.Rpo,
        StartTimeout = source.StartTimeout,
        StopTimeout = source.StopTimeout,
        OnStopFailure = source.OnStopFailure,
        OnStorageFailure = source.OnStorageFailure,
        OnShutdown = source.OnShutdown,
        After = source.After,
    };

    private static string Number(string name, int? value) =>
        value is null ? $"{name} none" : FormattableString.Invariant($"{name} {value}");

    private static string Time(string name, TimeSpan? value, string unset = "none") =>
        value is { } time ? FormattableString.Invariant($"{name} {time.TotalSeconds:0.###} s") : $"{name} {unset}";

    public static string SubjectOf(LogCommand command) => command switch
    {
        AddResource c => c.Definition.Id.ToString(),
        RemoveResource c => c.Id.ToString(),
        SetRequested c => c.Id.ToString(),
        SetResource c => c.Definition.Id.ToString(),
        RestartResource c => c.Id.ToString(),
        ClearError c => c.Id.ToString(),
        NoteCopy c => c.Id.ToString(),
        MoveResource c => c.Id.ToString(),
        StartOnNode c => c.Id.ToString(),
        Thaw c => c.Id.ToString(),
        SetMaintenance c => c.Node.Value,
        BeginLeave c => c.Node.Value,
        CancelLeave c => c.Node.Value,
        ReleaseNode c => c.Node.Value,
        ReplaceMachine c => c.Node.Value,
        NoteDisks c => c.Id.ToString(),
        AddNode c => c.Node.Value,
        RemoveNode c => c.Node.Value,
        RetireCertificate c => c.Node.Value,
        ApproveFencing c => c.Node.Value,
        JudgeDevice c => c.Node.Value,
        SwitchPower c => c.Node.Value,
        BeginDrill c => c.Node.Value,
        ScheduleDrill c => c.Schedule.Node.Value,
        UnscheduleDrill c => c.Node.Value,
        ProveBoot c => c.Proof.Boot.Node.Value,
        _ => "cluster",
    };

    private static string Summary(SetResource command, ClusterState before)
    {
        var changes = Changes(before.Resources[command.Definition.Id].Definition, command.Definition).ToList();
        if (command.Requested is { } requested)
            changes.Add($"state {requested.Word()}");
        return changes.Count > 0 ? string.Join(", ", changes) : "no changes";
    }

    private static string Summary(ClusterOptions options) =>
        $"admission control {options.Admission}, automatic protection "
        + (options.AutoProtect ? FormattableString.Invariant($"after {options.AutoProtectAfter.TotalSeconds:0} s") : "off");
}
