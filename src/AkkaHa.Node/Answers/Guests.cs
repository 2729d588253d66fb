using System.Security.Cryptography;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Model = AkkaHa.Core.Model;

namespace AkkaHa.Node.Answers;

/// <summary>Guests as the API tells and takes them.</summary>
internal static class Guests
{
    public static Resource Shown(ResourceRecord r) => new(
        r.Id.ToString(), r.ChangedIndex, (Client.RequestedState)r.Requested, r.Actual.ToString().ToLowerInvariant(), r.Reason ?? "", r.Owner?.Node.Value, r.LastNode?.Value,
        [.. r.MayRun.Select(b => b.Node.Value).Distinct()], Shown(r.Definition));

    /// <summary>The guests that nodes have found.</summary>
    public static IReadOnlyList<Client.FoundGuest> Shown(FoundGuestsReport report) =>
    [
        .. from node in report.Nodes
           from found in node.Guests
           select new Client.FoundGuest(
               found.Name, node.Node.Value, found.HasId ? found.Definition.Id.ToString() : null, Shown(found.Definition), found.Losses, found.Obstacle ?? ""),
    ];

    public static Guest Shown(ResourceDefinition d) => new()
    {
        Name = d.Name,
        Uuid = d.Uuid,
        MemoryMib = d.MemoryMib,
        Cpus = d.Cpus,
        Disks = [.. d.Disks.Select(Shown)],
        Nics = [.. d.Hardware.Nics.Select(n => new Nic { Bridge = n.Bridge, Mac = n.Mac, Model = n.Model, Unplugged = n.IsUnplugged, Options = n.Options })],
        Firmware = d.Hardware.Firmware is { } firmware ? new Firmware { Code = firmware.Code, Variables = firmware.Variables is { } v ? Shown(v) : null } : null,
        Machine = d.Hardware.Machine,
        Cpu = d.Hardware.Cpu,
        Sockets = d.Hardware.Sockets,
        ScsiController = d.Hardware.ScsiController,
        Display = d.Hardware.Display,
        LocalTime = d.Hardware.HasLocalTime,
        GenerationId = d.Hardware.GenerationId,
        ExtraArguments = d.Hardware.ExtraArguments,
        Group = d.Group?.Value,
        Failback = d.Failback,
        MaxRestart = d.MaxRestart,
        MaxRelocate = d.MaxRelocate,
        BootOrder = d.BootOrder,
        StartDelaySeconds = d.StartDelay.TotalSeconds,
        After = [.. d.After.Select(id => id.ToString())],
        ReadinessTimeoutSeconds = d.ReadinessTimeout.TotalSeconds,
        RtoSeconds = d.Rto?.TotalSeconds,
        OnStopFailure = (Client.StopFailurePolicy)d.OnStopFailure,
        OnStorageFailure = (Client.StorageFailurePolicy)d.OnStorageFailure,
        // The client of 0.1.0 rejects a property that it does not know.
        OnShutdown = d.OnShutdown == default ? null : (Client.GuestShutdownPolicy)d.OnShutdown,
        Canary = d.IsCanary,
        Health = d.Health is { } h
            ? new Client.HealthCheck
            {
                Kind = (Client.HealthKind)h.Kind,
                Target = h.Target,
                IntervalSeconds = h.Interval.TotalSeconds,
                TimeoutSeconds = h.Timeout.TotalSeconds,
                GraceSeconds = h.Grace.TotalSeconds,
                Failures = h.Failures,
                Resets = h.Resets,
                WindowSeconds = h.Window.TotalSeconds,
            }
            : null,
    };

    /// <summary>What a guest is to be.</summary>
    /// <exception cref="FormatException">It says something that cannot be.</exception>
    public static ResourceDefinition Taken(ResourceId id, Guest g, DriverDefinition? driver = null) => new(
        id, g.Uuid ?? new Guid(RandomNumberGenerator.GetBytes(16)), g.Name, g.MemoryMib, g.Cpus,
        g.Disks.Count > 0 || driver is { IsFollowed: true } || Plugins.IsCustomDriver(driver?.Name)
            ? [.. g.Disks.Select(Taken)]
            : throw new FormatException($"{id} has no disk; expected one at least"))
    {
        Driver = driver,
        Hardware = new GuestHardware
        {
            Nics = [.. g.Nics.Select((nic, number) => Taken(id, nic, number))],
            Firmware = g.Firmware is { } firmware ? new FirmwareDefinition(Given(firmware.Code, "firmware.code"), firmware.Variables is { } v ? Taken(v) : null) : null,
            Machine = g.Machine,
            Cpu = g.Cpu,
            Sockets = g.Sockets is null or > 0 ? g.Sockets : throw new FormatException($"sockets is {g.Sockets}; expected 1 or more"),
            ScsiController = g.ScsiController,
            Display = g.Display,
            HasLocalTime = g.LocalTime,
            GenerationId = g.GenerationId,
            ExtraArguments = [.. g.ExtraArguments],
        },
        Group = g.Group is { } group ? new GroupName(group) : null,
        Failback = g.Failback,
        MaxRestart = g.MaxRestart,
        MaxRelocate = g.MaxRelocate,
        BootOrder = g.BootOrder,
        StartDelay = Time.Taken(g.StartDelaySeconds, "startDelaySeconds"),
        After = [.. g.After.Select(ResourceId.Parse)],
        ReadinessTimeout = Time.Taken(g.ReadinessTimeoutSeconds, "readinessTimeoutSeconds"),
        Rto = Time.Taken(g.RtoSeconds, "rtoSeconds"),
        OnStopFailure = (Model.StopFailurePolicy)g.OnStopFailure,
        OnStorageFailure = (Model.StorageFailurePolicy)g.OnStorageFailure,
        OnShutdown = (Model.GuestShutdownPolicy)g.OnShutdown.GetValueOrDefault(),
        IsCanary = g.Canary,
        Health = g.Health is { } h
            ? new Model.HealthCheck((Model.HealthKind)h.Kind, h.Target)
            {
                Interval = Time.Taken(h.IntervalSeconds, "health.intervalSeconds"),
                Timeout = Time.Taken(h.TimeoutSeconds, "health.timeoutSeconds"),
                Grace = Time.Taken(h.GraceSeconds, "health.graceSeconds"),
                Failures = h.Failures,
                Resets = h.Resets,
                Window = Time.Taken(h.WindowSeconds, "health.windowSeconds"),
            }
            : null,
    };

    private static Disk Shown(DiskDefinition d) => new()
    {
        Storage = d.Storage,
        Path = d.Path,
        Format = (Client.DiskFormat)d.Format,
        Bus = (Client.DiskBus)d.Bus,
        Cache = (Client.DiskCache)d.Cache,
        Options = d.Options,
    };

    private static DiskDefinition Taken(Disk d) => new(Given(d.Storage, "disk.storage"), Given(d.Path, "disk.path"))
    {
        Format = (Model.DiskFormat)d.Format,
        Bus = (Model.DiskBus)d.Bus,
        Cache = (Model.DiskCache)d.Cache,
        Options = DeviceOptions.DiskProblem(d.Options) is { } problem ? throw new FormatException($"the options of the disk {d.Storage}:{d.Path} are '{d.Options}': {problem}") : d.Options,
    };

    private static NicDefinition Taken(ResourceId id, Nic nic, int number)
    {
        var mac = nic.Mac ?? GuestReader.MacOf(id, number);
        if (!GuestReader.IsMac(mac))
            throw new FormatException($"the address of a card is '{mac}'; expected one such as 52:54:00:12:34:56");
        if (DeviceOptions.CardProblem(nic.Options) is { } problem)
            throw new FormatException($"the options of the card {mac} are '{nic.Options}': {problem}");
        return new NicDefinition(Given(nic.Bridge, "nic.bridge"), mac) { Model = Given(nic.Model, "nic.model"), IsUnplugged = nic.Unplugged, Options = nic.Options };
    }

    private static string Given(string text, string name) => text.Length > 0 ? text : throw new FormatException($"{name} is empty");
}
