using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>
/// Carries a driver's definition as the last extra argument. An earlier version would drop a new field and rebuild the
/// guest from its summary. It keeps an argument, and its libvirt and QEMU drivers refuse to start with this one.
/// </summary>
internal static class DriverMapping
{
    private const string Prefix = "-needs-a-newer-akkaha-driver=";

    public static void Add(ResourceDefinitionPb wire, DriverDefinition? driver)
    {
        if (driver is null)
            return;
        var carried = new DriverDefinitionPb
        {
            Name = driver.Name,
            Version = driver.Version,
            Content = driver.Content,
            Revision = driver.Revision,
            PendingDisks = driver.PendingDisks,
            Claims = { StandbyMapping.Write(driver.Claims) },
            Source = driver.Source?.Value ?? "",
            Startup = driver.Startup is { } startup ? ToWire(startup) : null,
            Platform = driver.Platform is { } facts ? ToWire(facts) : null,
        };
        if (driver.BoundBecause is { } reason)
            carried.BoundBecause = reason;
        wire.Hardware.ExtraArguments.Add(Prefix + carried.ToByteString().ToBase64());
    }

    public static ResourceDefinition WithCarriedDriver(this ResourceDefinition definition)
    {
        var arguments = definition.Hardware.ExtraArguments;
        if (arguments is not [.., var last] || Parse(last) is not { } driver)
            return definition;
        var hardware = definition.Hardware with { ExtraArguments = arguments.RemoveAt(arguments.Count - 1) };
        return definition with { Hardware = hardware, Driver = driver };
    }

    private static PlatformFactsPb ToWire(PlatformFacts facts) => new()
    {
        Name = facts.Name,
        Fenceable = facts.IsFenceable,
        HandOverDelayTicks = facts.HandOverDelay.Ticks,
        BlockDevices = facts.BlockDevices,
    };

    private static PlatformFacts FromWire(PlatformFactsPb wire) =>
        new(wire.Name, wire.Fenceable, TimeSpan.FromTicks(wire.HandOverDelayTicks))
        {
            BlockDevices = wire.BlockDevices,
        };

    private static PlatformStartupPb ToWire(PlatformStartup startup)
    {
        var wire = new PlatformStartupPb { UpTicks = startup.Up.Ticks };
        if (startup.Order is { } order)
            wire.Order = order;
        if (startup.Down is { } down)
            wire.DownTicks = down.Ticks;
        return wire;
    }

    private static PlatformStartup FromWire(PlatformStartupPb wire) => new(
        wire.HasOrder ? wire.Order : null,
        TimeSpan.FromTicks(wire.UpTicks),
        wire.HasDownTicks ? TimeSpan.FromTicks(wire.DownTicks) : null);

    private static DriverDefinition? Parse(string argument)
    {
        if (!argument.StartsWith(Prefix, StringComparison.Ordinal))
            return null;
        try
        {
            var carried = DriverDefinitionPb.Parser.ParseFrom(ByteString.FromBase64(argument[Prefix.Length..]));
            return new DriverDefinition(carried.Name)
            {
                Version = carried.Version,
                Content = carried.Content,
                Revision = carried.Revision,
                PendingDisks = carried.PendingDisks,
                Claims = StandbyMapping.Read(carried.Claims),
                Source = ModelMapping.NodeOrNull(carried.Source),
                BoundBecause = carried.HasBoundBecause ? carried.BoundBecause : null,
                Startup = carried.Startup is { } startup ? FromWire(startup) : null,
                Platform = carried.Platform is { } facts ? FromWire(facts) : null,
            };
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            // Operators can type any argument. A malformed one must not make the log unreadable.
            return null;
        }
    }
}
