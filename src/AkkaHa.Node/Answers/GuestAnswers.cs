using System.Security.Cryptography;
using AkkaHa.Client;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.GuestProperties;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using Model = AkkaHa.Core.Model;

namespace AkkaHa.Node.Answers;

/// <summary>Converts guests to and from the API's records.</summary>
internal static class GuestAnswers
{
    public static Resource ToApi(ResourceRecord r) => new(
        r.Id.ToString(), r.ChangedIndex, (Client.RequestedState)r.Requested, r.Actual.ToString().ToLowerInvariant(),
        r.Reason ?? "", r.Owner?.Node.Value, r.LastNode?.Value,
        [.. r.MayRun.Select(b => b.Node.Value).Distinct()], ToApi(r.Definition));

    public static IReadOnlyList<Client.FoundGuest> ToApi(FoundGuestsReport report) =>
        [.. report.Selection([]).Copies.Select(copy => ToApi(copy, copy.Guest.Obstacle))];

    public static IReadOnlyList<UnmanagedGuest> Unmanaged(GuestSelection selection) =>
    [
        .. from copy in selection.Copies
           let unasked = selection.Choose(copy)
           let here = selection.Choose(copy, copy.Node)
           let obstacle = here.Why ?? (here.Copy == copy ? null : $"It runs on {here.Copy.Node}.")
           select new UnmanagedGuest(ToApi(copy, obstacle), !copy.Guest.IsOff)
           {
               NewId = obstacle is null ? selection.Addition(copy).Definition.Id.ToString() : null,
               Selected = unasked.Obstacle is null && unasked.Copy == copy,
           },
    ];

    private static Client.FoundGuest ToApi(FoundCopy copy, string? obstacle) => new(
        copy.Guest.Name, copy.Node.Value, copy.Guest.HasId ? copy.Guest.Definition.Id.ToString() : null,
        ToApi(copy.Guest.Definition), copy.Guest.Losses, obstacle ?? "");

    public static Guest ToApi(ResourceDefinition definition)
    {
        var guest = WithDevices(definition);
        foreach (var property in GuestPropertyTable.All)
            property.ToApi(definition, guest);
        return guest;
    }

    /// <exception cref="FormatException">A value is invalid.</exception>
    public static ResourceDefinition FromApi(ResourceId id, Guest guest, DriverDefinition? driver = null) =>
        GuestPropertyTable.All.Aggregate(WithDevices(id, guest, driver), (d, property) => property.FromApi(d, guest));

    private static Guest WithDevices(ResourceDefinition d) => new()
    {
        Uuid = d.Uuid,
        Disks = [.. d.Disks.Select(ToApi)],
        Nics = [.. d.Hardware.Nics.Select(n => new Nic
        {
            Bridge = n.Bridge,
            Mac = n.Mac,
            Model = n.Model,
            Unplugged = n.IsUnplugged,
            Options = n.Options,
        })],
        Firmware = d.Hardware.Firmware is { } firmware
            ? new Firmware { Code = firmware.Code, Variables = firmware.Variables is { } v ? ToApi(v) : null }
            : null,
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

    private static ResourceDefinition WithDevices(ResourceId id, Guest g, DriverDefinition? driver) => new(
        id, g.Uuid ?? new Guid(RandomNumberGenerator.GetBytes(16)), g.Name, g.MemoryMib, g.Cpus,
        g.Disks.Count > 0 || driver is { IsFollowed: true } || Plugins.IsCustomDriver(driver?.Name)
            ? [.. g.Disks.Select(FromApi)]
            : throw new FormatException($"{id} has no disk; expected at least one"))
    {
        Driver = driver,
        Hardware = new GuestHardware
        {
            Nics = [.. g.Nics.Select((nic, number) => FromApi(id, nic, number))],
            Firmware = g.Firmware is { } firmware
                ? new FirmwareDefinition(
                    Required(firmware.Code, "firmware.code"), firmware.Variables is { } v ? FromApi(v) : null)
                : null,
        },
        Health = g.Health is { } h
            ? new Model.HealthCheck((Model.HealthKind)h.Kind, h.Target)
            {
                Interval = Time.FromApi(h.IntervalSeconds, "health.intervalSeconds"),
                Timeout = Time.FromApi(h.TimeoutSeconds, "health.timeoutSeconds"),
                Grace = Time.FromApi(h.GraceSeconds, "health.graceSeconds"),
                Failures = h.Failures,
                Resets = h.Resets,
                Window = Time.FromApi(h.WindowSeconds, "health.windowSeconds"),
            }
            : null,
    };

    private static Disk ToApi(DiskDefinition d) => new()
    {
        Storage = d.Storage,
        Path = d.Path,
        Format = (Client.DiskFormat)d.Format,
        Bus = (Client.DiskBus)d.Bus,
        Cache = (Client.DiskCache)d.Cache,
        Options = d.Options,
    };

    private static DiskDefinition FromApi(Disk d) => new(Required(d.Storage, "disk.storage"), Required(d.Path, "disk.path"))
    {
        Format = (Model.DiskFormat)d.Format,
        Bus = (Model.DiskBus)d.Bus,
        Cache = (Model.DiskCache)d.Cache,
        Options = DeviceOptions.DiskProblem(d.Options) is { } problem
            ? throw new FormatException($"the options of the disk {d.Storage}:{d.Path} are '{d.Options}': {problem}")
            : d.Options,
    };

    private static NicDefinition FromApi(ResourceId id, Nic nic, int number)
    {
        var mac = nic.Mac ?? GuestReader.MacOf(id, number);
        if (!GuestReader.IsMac(mac))
            throw new FormatException($"the MAC address of a NIC is '{mac}'; expected one such as 52:54:00:12:34:56");
        if (DeviceOptions.NicProblem(nic.Options) is { } problem)
            throw new FormatException($"the options of the NIC {mac} are '{nic.Options}': {problem}");
        return new NicDefinition(Required(nic.Bridge, "nic.bridge"), mac)
        {
            Model = Required(nic.Model, "nic.model"),
            IsUnplugged = nic.Unplugged,
            Options = nic.Options,
        };
    }

    private static string Required(string text, string name) =>
        text.Length > 0 ? text : throw new FormatException($"{name} is empty");
}
