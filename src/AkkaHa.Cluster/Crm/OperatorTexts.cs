using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Crm;

/// <summary>What an operator asked for, with its values, as the history tells it.</summary>
internal static class OperatorTexts
{
    /// <param name="command">The command.</param>
    /// <param name="before">The committed state before it.</param>
    public static string Of(LogCommand command, ClusterState before) => command switch
    {
        AddResource c => $"{c.Definition.Id} is added, and shall be {c.Requested.Word()}",
        SetResource c => $"{c.Definition.Id}: {(string.Join(", ", [.. Changes(before.Resources[c.Definition.Id].Definition, c.Definition), .. c.Requested is { } requested ? [$"shall be {requested.Word()}"] : Array.Empty<string>()]) is { Length: > 0 } changes ? changes : "nothing is changed")}",
        SetRequested c => $"{c.Id} shall be {c.Requested.Word()}{(c.Until is { } until ? FormattableString.Invariant($" until {until:yyyy-MM-dd HH:mm:ss} UTC") : "")}",
        RemoveResource c => $"{c.Id} is not HA's any more",
        ClearError c => $"{c.Id} shall be tried again",
        NoteCopy c => $"{c.Id} is started on or migrated to {c.Session.Node} manually",
        MoveResource c => $"{c.Id} shall {(c.Kind == MoveKind.Migrate ? "move" : "be stopped and started on")} {(c.Kind == MoveKind.Migrate ? "to " : "")}{c.Target}",
        PutGroup c => $"group {c.Group.Name} has the nodes {string.Join(", ", c.Group.Nodes.Select(n => FormattableString.Invariant($"{n.Key}={n.Value}")))}{(c.Group.Restricted ? ", and no others" : "")}",
        RemoveGroup c => $"group {c.Name} is removed",
        PutAffinity c => $"{string.Join(", ", c.Rule.Resources)} shall run {(c.Rule.Kind == AffinityKind.Together ? "together" : "apart")} ({c.Rule.Name})",
        RemoveAffinity c => $"rule {c.Name} is removed",
        SetMaintenance c => $"maintenance of {c.Node} {(c.Enable ? "begins" : "ends")}",
        BeginRolling c => $"start rolling maintenance of {string.Join(", ", c.Nodes)}"
            + (c.Command.Length > 0 ? $", run '{c.Command}'" : "") + (c.Reboots ? ", reboot" : ""),
        StopRolling => "stop rolling maintenance",
        BeginLeave c => $"{c.Node} is about to be {(c.Kind == LeaveKind.Reboot ? "rebooted" : "shut down")}",
        CancelLeave c => $"{c.Node} stays after all",
        ReleaseNode c => $"{c.Node} may run guests again",
        ReplaceMachine c => $"another machine may take the place of {c.Node}",
        ApproveFencing c => $"{c.Node} may be fenced, though many nodes are lost",
        ProveBoot c => $"{c.Proof.Boot.Node} is confirmed as off{(c.Proof.IsForced ? ", whatever its host and its devices say" : "")}",
        JudgeDevice c => $"fence device '{c.Device}' shall {(c.IsBelieved ? "" : "not ")}be believed for {c.Node}",
        SwitchPower c => $"{c.Node} shall be switched {(c.On ? "on" : "off")}",
        Thaw c => $"{c.Id} shall run without its node",
        SetShutdownPolicy c => $"the shutdown policy shall be {c.Policy.Word()}",
        SetArmed c => c.Armed ? "HA shall act again" : $"HA shall do nothing: {c.Why}",
        BeginDrill c => FormattableString.Invariant($"a drill shall be done with {c.Node}: {DrillWords.Name(c.Kind)}{(c.RisksAll ? ", all guests at stake" : "")}{(c.IsForced ? ", whatever speaks against it" : "")}"),
        ScheduleDrill c => $"a drill shall be done with {c.Schedule.Node} at '{c.Schedule.Cron}' (UTC): {DrillWords.Name(c.Schedule.Kind)}",
        UnscheduleDrill c => $"the drill of {c.Node} shall be done no more: {DrillWords.Name(c.Kind)}",
        StopDrill c => $"the drill shall end: {c.Why}",
        SetConfiguration c => $"the voters shall be {string.Join(", ", c.Voters.Keys)}",
        _ => command.Describe(),
    };

    /// <summary>Whether a node has replicated a change that leaves the summary as it is, such as a TPM write.</summary>
    public static bool IsRoutine(LogCommand command, ClusterState before) =>
        command is SetResource { Definition: { Driver.IsFollowed: true } now }
        && before.Resources[now.Id].Definition is var old && now.Driver != old.Driver && !Changes(old, now).Any();

    private static IEnumerable<string> Changes(ResourceDefinition old, ResourceDefinition now)
    {
        if (now.Name != old.Name)
            yield return $"name {now.Name}";
        if (now.MemoryMib != old.MemoryMib)
            yield return FormattableString.Invariant($"memory {now.MemoryMib} MiB");
        if (now.Cpus != old.Cpus)
            yield return FormattableString.Invariant($"processors {now.Cpus}");
        if (!now.Disks.SequenceEqual(old.Disks))
            yield return $"disks {string.Join(", ", now.Disks.Select(disk => $"{disk.Storage}:{disk.Path}"))}";
        if (now.Group != old.Group)
            yield return $"group {now.Group?.Value ?? "none"}";
        if (now.Failback != old.Failback)
            yield return $"failback {now.Failback switch { true => "on", false => "off", null => "as its group" }}";
        if (now with { Driver = old.Driver is { IsFollowed: true } ? old.Driver : now.Driver, Name = old.Name, MemoryMib = old.MemoryMib, Cpus = old.Cpus, Disks = old.Disks, Group = old.Group, Failback = old.Failback, After = now.After.SetEquals(old.After) ? old.After : now.After } != old)
            yield return "other settings (akkaha resource show)";
    }

    /// <summary>What an operator's command is about.</summary>
    public static string SubjectOf(LogCommand command) => command switch
    {
        AddResource c => c.Definition.Id.ToString(),
        RemoveResource c => c.Id.ToString(),
        SetRequested c => c.Id.ToString(),
        SetResource c => c.Definition.Id.ToString(),
        ClearError c => c.Id.ToString(),
        NoteCopy c => c.Id.ToString(),
        MoveResource c => c.Id.ToString(),
        Thaw c => c.Id.ToString(),
        SetMaintenance c => c.Node.Value,
        BeginLeave c => c.Node.Value,
        CancelLeave c => c.Node.Value,
        ReleaseNode c => c.Node.Value,
        ReplaceMachine c => c.Node.Value,
        AddNode c => c.Node.Value,
        RemoveNode c => c.Node.Value,
        ApproveFencing c => c.Node.Value,
        JudgeDevice c => c.Node.Value,
        SwitchPower c => c.Node.Value,
        BeginDrill c => c.Node.Value,
        ScheduleDrill c => c.Schedule.Node.Value,
        UnscheduleDrill c => c.Node.Value,
        ProveBoot c => c.Proof.Boot.Node.Value,
        _ => "cluster",
    };
}
