using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands;

/// <summary>The options that say what a resource is: the same for <c>add</c> and <c>set</c>; what is not given stays as it is.</summary>
internal sealed class ResourceOptions
{
    private const string NoLimit = "none";

    private readonly Option<string[]> _disk = new("--disk") { Description = "STORAGE:PATH of a disk that is there already, on shared storage; may be given several times. A name that ends with .qcow2 or .vmdk says the format; all else is raw." };
    private readonly Option<FileInfo?> _from = new("--from") { Description = "A file that says what the guest is, also what no option says: name = web, memory = 2GiB, disks { a { storage = nfs, path = /mnt/vm/web.qcow2 } }, nics { net0 { bridge = vmbr0 } }." };
    private readonly Option<int?> _memory = new("--memory-mib") { Description = "Memory in MiB." };
    private readonly Option<int?> _cpus = new("--cpus") { Description = "Virtual processors." };
    private readonly Option<string?> _machine = new("--machine") { Description = "QEMU's machine type, from the next start on; without it a new guest gets the newest that all nodes have." };
    private readonly Option<string?> _cpu = new("--cpu") { Description = "The processor's model as QEMU names it, or x86-64-v1 to x86-64-v4, from the next start on; without it a new guest gets the highest level that all nodes have." };
    private readonly Option<string?> _name = new("--name") { Description = "What people call it." };
    private readonly Option<string?> _group = new("--group") { Description = "The group of nodes it prefers or is restricted to; none for no group." };
    private readonly Option<string?> _failback = new("--failback") { Description = "on, off, or group: whether it moves back to a better node by itself." };
    private readonly Option<int?> _maxRestart = new("--max-restart") { Description = "How often a failed start is tried again on the node." };
    private readonly Option<int?> _maxRelocate = new("--max-relocate") { Description = "How often another node is tried after that." };
    private readonly Option<string?> _bootOrder = new("--boot-order") { Description = "Resources of a lower order are started first; none for no order." };
    private readonly Option<string?> _startDelay = new("--start-delay") { Description = "How long its start waits once it could be started, such as 30s." };
    private readonly Option<string?> _after = new("--after") { Description = "The resources that must be ready before it is started, with commas; none for none." };
    private readonly Option<string?> _readiness = new("--readiness-timeout") { Description = "How long it waits for each of those at most." };
    private readonly Option<string?> _rto = new("--rto") { Description = "The recovery time it is promised; none for no promise." };
    private readonly Option<string?> _onStopFailure = new("--on-stop-failure") { Description = "error or fence: what a stop that failed leads to." };
    private readonly Option<string?> _onStorageFailure = new("--on-storage-failure") { Description = "relocate, stop or nothing: what becomes of it where its node has lost its storage." };
    private readonly Option<string?> _onShutdown = new("--on-shutdown")
    {
        Description = "restart or stop: what follows a clean shutdown from inside the guest or by virsh.",
    };

    private readonly HealthOptions _health = new();

    private ImmutableList<Option> All =>
        [_from, _disk, _memory, _cpus, _machine, _cpu, _name, _group, _failback, _maxRestart, _maxRelocate, _bootOrder, _startDelay, _after, _readiness, _rto, _onStopFailure, _onStorageFailure, _onShutdown, .. _health.All];

    public void AddTo(Command command)
    {
        foreach (var option in All)
            command.Options.Add(option);
    }

    /// <summary>Whether any of them is given.</summary>
    public bool AreGiven(ParseResult parsed) => All.Any(o => parsed.GetResult(o) is { Implicit: false });

    /// <summary>Whether they say what disks it has.</summary>
    public bool SayDisks(ParseResult parsed) => parsed.GetResult(_disk) is { Implicit: false } || parsed.GetResult(_from) is { Implicit: false };

    /// <summary>Whether they say which nodes it prefers.</summary>
    public bool SayPlace(ParseResult parsed) => parsed.GetResult(_group) is { Implicit: false } || parsed.GetResult(_failback) is { Implicit: false };

    /// <summary>What puts all that is given into a definition.</summary>
    public Func<ResourceDefinition, ResourceDefinition> Read(ParseResult parsed)
    {
        var ofFile = parsed.GetValue(_from) is { } file ? GuestReader.ReadFile(file.FullName) : null;
        return to => Put(parsed, ofFile?.Invoke(to) ?? to);
    }

    private ResourceDefinition Put(ParseResult parsed, ResourceDefinition to) => to with
    {
        Disks = parsed.GetValue(_disk) is { Length: > 0 } disks ? [.. disks.Select(Words.Disk)] : to.Disks,
        MemoryMib = Count(parsed, _memory, 1) ?? to.MemoryMib,
        Cpus = Count(parsed, _cpus, 1) ?? to.Cpus,
        Hardware = to.Hardware with { Machine = parsed.GetValue(_machine) ?? to.Hardware.Machine, Cpu = parsed.GetValue(_cpu) ?? to.Hardware.Cpu },
        Name = parsed.GetValue(_name) ?? to.Name,
        Group = parsed.GetValue(_group) is { } group ? Words.Group(group) : to.Group,
        Failback = parsed.GetValue(_failback) is { } failback ? failback == "group" ? null : Words.OnOff(failback, _failback.Name) : to.Failback,
        MaxRestart = Count(parsed, _maxRestart, 0) ?? to.MaxRestart,
        MaxRelocate = Count(parsed, _maxRelocate, 0) ?? to.MaxRelocate,
        BootOrder = parsed.GetValue(_bootOrder) is { } order ? Order(order) : to.BootOrder,
        StartDelay = Words.Duration(parsed, _startDelay) ?? to.StartDelay,
        After = parsed.GetValue(_after) is { } after ? After(after) : to.After,
        ReadinessTimeout = Words.Duration(parsed, _readiness) ?? to.ReadinessTimeout,
        Rto = parsed.GetValue(_rto) is { } rto ? rto == NoLimit ? null : Words.Duration(rto, _rto.Name) : to.Rto,
        OnStopFailure = parsed.GetValue(_onStopFailure) is { } policy ? Policy(policy) : to.OnStopFailure,
        OnStorageFailure = parsed.GetValue(_onStorageFailure) is { } lost ? StoragePolicy(lost) : to.OnStorageFailure,
        OnShutdown = parsed.GetValue(_onShutdown) switch
        {
            null => to.OnShutdown,
            "restart" => GuestShutdownPolicy.Restart,
            "stop" => GuestShutdownPolicy.Stop,
            var other => throw new FormatException($"--on-shutdown is '{other}': expected restart or stop."),
        },
        Health = _health.Apply(parsed, to.Health),
    };

    private static int? Count(ParseResult parsed, Option<int?> option, int min) =>
        parsed.GetValue(option) is { } value ? Words.AtLeast(min, value, option.Name) : null;

    private static int? Order(string text) => text == NoLimit ? null
        : int.TryParse(text, System.Globalization.NumberStyles.None, System.Globalization.CultureInfo.InvariantCulture, out var order) ? order
        : throw new FormatException($"--boot-order is '{text}': expected a whole number from 0 on, or none.");

    private static ImmutableSortedSet<ResourceId> After(string text) =>
        text == NoLimit ? [] : [.. text.Split(',').Select(Words.Resource)];

    private static StopFailurePolicy Policy(string text) => text switch
    {
        "error" => StopFailurePolicy.Error,
        "fence" => StopFailurePolicy.Fence,
        _ => throw new FormatException($"--on-stop-failure is '{text}': expected error or fence."),
    };

    private static StorageFailurePolicy StoragePolicy(string text) => text switch
    {
        "relocate" => StorageFailurePolicy.Relocate,
        "stop" => StorageFailurePolicy.Stop,
        "nothing" => StorageFailurePolicy.Nothing,
        _ => throw new FormatException($"--on-storage-failure is '{text}': expected relocate, stop or nothing."),
    };
}
