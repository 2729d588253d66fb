using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.GuestProperties;

namespace AkkaHa.Operator;

/// <summary>Formats a resource's committed record as text.</summary>
internal static class ResourceText
{
    public static IEnumerable<(string Key, string Value)> Of(
        ResourceRecord resource, IEnumerable<AffinityRule> rules) =>
        Lines(resource, rules).Select(line => (line.Key, Printable.Line(line.Value)));

    private static IEnumerable<(string Key, string Value)> Lines(
        ResourceRecord resource, IEnumerable<AffinityRule> rules)
    {
        var d = resource.Definition;
        yield return ("resource", resource.Id.ToString());
        yield return ("digest", Number(resource.ChangedIndex));
        yield return ("name", d.Name);
        yield return ("uuid", d.Uuid.ToString());
        if (d.Driver is { } driver)
            yield return ("driver", driver.IsFollowed ? $"{driver}, defined on {driver.Source}" : driver.Name);
        yield return ("requested", Requested(resource));
        yield return ("actual", resource.Actual.Word() + (resource.Reason is { } reason ? $" ({reason})" : ""));
        yield return ("node", resource.Owner?.Node.Value ?? "-");
        yield return ("last node", resource.LastNode?.Value ?? "-");
        if (!resource.MayRun.IsEmpty)
            yield return ("may run on", string.Join(", ", resource.MayRun));
        yield return ("memory", FormattableString.Invariant($"{d.MemoryMib} MiB"));
        yield return ("cpus", Number(d.Cpus));
        foreach (var line in Hardware(d))
            yield return line;
        if (resource.StartedAs is { } started)
        {
            yield return ("started with", FormattableString.Invariant(
                $"{started.MemoryMib} MiB, {started.Cpus} cpus, {string.Join(", ", started.Disks.Select(disk => $"{disk.Storage}:{disk.Path}"))}")
                + " (changes apply at its next start)");
        }

        foreach (var line in GuestPropertyTable.Policies.SelectMany(property => property.Lines(d)))
            yield return line;
        yield return ("health", d.Health is { } check
            ? FormattableString.Invariant(
                $"{check.Describe()} every {Time(check.Interval)}, {Time(check.Timeout)} each, grace {Time(check.Grace)}; hung after {check.Failures} failures, at most {check.Resets} resets in {Time(check.Window)}")
            : "-");
        foreach (var rule in rules.Where(r => r.Resources.Contains(resource.Id)))
            yield return ("affinity", $"{rule.Name}: {rule.Describe()}");
    }

    public static IEnumerable<(string Key, string Value)> Hardware(ResourceDefinition definition)
    {
        foreach (var disk in definition.Disks)
            yield return ("disk", Disk(disk));
        var hardware = definition.Hardware;
        foreach (var nic in hardware.Nics)
            yield return ("card", Joined(
                $"{nic.Bridge}, {nic.Mac}, {nic.Model}", nic.IsUnplugged ? "unplugged (no link)" : "", nic.Options));
        if (hardware.Firmware is { } firmware)
            yield return ("firmware", firmware.Code
                + (firmware.Variables is { } variables ? $", variables on {Disk(variables)}" : ""));
        foreach (var line in GuestPropertyTable.Hardware.SelectMany(property => property.Lines(definition)))
            yield return line;
        if (hardware.AgentChannel is AgentChannel.FirstSlot or AgentChannel.SpareSlot)
            yield return ("guest agent", "virtio-serial channel");
    }

    public static string Requested(ResourceRecord resource) => resource.Requested.Word()
        + (resource.RequestEnd is { } end
            ? FormattableString.Invariant($" until {end.Until:yyyy-MM-dd HH:mm:ss} UTC, then {end.Then.Word()}")
            : "");

    private static string Disk(DiskDefinition disk) =>
        $"{disk.Storage}:{disk.Path} ({Joined($"{disk.Bus.Word()}, {disk.Format.Word()}", disk.Cache == DiskCache.DirectSync ? "directsync" : "", disk.Options)})";

    private static string Joined(params string[] parts) => string.Join(", ", parts.Where(part => part.Length > 0));

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static string Time(TimeSpan value) => GuestPropertyTable.Seconds(value);
}
