using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Settings;
using static AkkaHa.Node.GuestProperties.OptionValues;

namespace AkkaHa.Node.GuestProperties;

/// <summary>
/// The simple properties of a guest. The API, the options of <c>add</c> and <c>set</c>, guest files and
/// <c>resource show</c> all read this table. Disks, NICs, firmware and health checks have their own code.
/// </summary>
internal static class GuestPropertyTable
{
    private const long BytesPerMib = 1024 * 1024;
    private const int MaxCpus = 4096;
    private const string Auto = "auto";

    private static readonly GuestProperty[] Summary =
    [
        Of(d => d.Name, (d, v) => d with { Name = v })
            .InApi(g => g.Name, (g, v) => g.Name = v)
            .InFile("name", Text)
            .AsOption("--name", AsIs, "The guest's name."),
        Of(d => d.MemoryMib, (d, v) => d with { MemoryMib = v })
            .InApi(g => g.MemoryMib, (g, v) => g.MemoryMib = v)
            .InFile("memory", Memory)
            .AsOption("--memory-mib", Count(1), "Memory in MiB."),
        Of(d => d.Cpus, (d, v) => d with { Cpus = v })
            .InApi(g => g.Cpus, (g, v) => g.Cpus = v)
            .InFile("cpus", CpuCount)
            .AsOption("--cpus", Count(1), "Number of virtual CPUs."),
    ];

    public static IReadOnlyList<GuestProperty> Hardware { get; } =
    [
        OfHardware(h => h.Machine, (h, v) => h with { Machine = v })
            .InApi(g => g.Machine, (g, v) => g.Machine = v)
            .InFile("machine", Text)
            .AsOption(
                "--machine",
                AsIs,
                "QEMU machine type, from the next start. Default: the newest that all nodes have.")
            .Shown("machine", v => v),
        OfHardware(h => h.Cpu, (h, v) => h with { Cpu = v })
            .InApi(g => g.Cpu, (g, v) => g.Cpu = v)
            .InFile("cpu", Text)
            .AsOption(
                "--cpu",
                AsIs,
                "QEMU CPU model or x86-64-v1 to -v4, from the next start. Default: the best that all nodes have.")
            .Shown("cpu", v => v),
        OfHardware(h => h.Sockets, (h, v) => h with { Sockets = v })
            .InApi(g => g.Sockets is { } count ? AtLeast(1, count, "sockets") : null, (g, v) => g.Sockets = v)
            .InFile("sockets", (file, key) => CpuCount(file, key))
            .Shown("sockets", v => v),
        OfHardware(h => h.ScsiController, (h, v) => h with { ScsiController = v })
            .InApi(g => g.ScsiController, (g, v) => g.ScsiController = v)
            .InFile("scsi-controller", Text)
            .Shown("scsi controller", v => v),
        OfHardware(h => h.Display, (h, v) => h with { Display = v })
            .InApi(g => g.Display, (g, v) => g.Display = v)
            .InFile("display", Text)
            .Shown("display", v => v),
        OfHardware(h => h.HasLocalTime, (h, v) => h with { HasLocalTime = v })
            .InApi(g => g.LocalTime, (g, v) => g.LocalTime = v)
            .InFile("local-time", (file, key) => file.Flag(key))
            .Shown("clock", v => v ? "local time" : null),
        OfHardware(h => h.GenerationId, (h, v) => h with { GenerationId = v })
            .InApi(g => g.GenerationId, (g, v) => g.GenerationId = v)
            .Shown("generation id", v => v),
        OfHardware(h => h.ExtraArguments, (h, v) => h with { ExtraArguments = v })
            .InApi(g => [.. g.ExtraArguments], (g, v) => g.ExtraArguments = v)
            .InFile("extra-arguments", (file, key) => file.Texts(key))
            .Shown("extra arguments", v => v.IsEmpty ? null : string.Join(' ', v.Select(Quoted))),
    ];

    public static IReadOnlyList<GuestProperty> Policies { get; } =
    [
        Of(d => d.Group, (d, v) => d with { Group = v })
            .InApi(g => g.Group is { } name ? new GroupName(name) : null, (g, v) => g.Group = v?.Value)
            .AsOption("--group", (text, _) => text == None ? null : new GroupName(text), "Its node group, or none.")
            .Shown("group", v => v?.Value ?? "-"),
        Of(d => d.Failback, (d, v) => d with { Failback = v })
            .InApi(g => g.Failback, (g, v) => g.Failback = v)
            .AsOption(
                "--failback",
                (text, option) => text == "group" ? null : OnOff(text, option),
                "on, off or group: whether it returns to a preferred node automatically.")
            .Shown("failback", v => v switch { true => "on", false => "off", null => "as the group says" }),
        Of(d => !d.IsExemptFromBalancing, (d, v) => d with { IsExemptFromBalancing = !v })
            .InApi(g => g.Rebalance ?? true, (g, v) => g.Rebalance = v ? null : false)
            .AsOption("--rebalance", OnOff, "on or off: whether load balancing may move it. Default: on.")
            .Shown("rebalance", v => v ? null : "off"),
        Of(d => d.MaxRestart, (d, v) => d with { MaxRestart = v })
            .InApi(g => g.MaxRestart, (g, v) => g.MaxRestart = v)
            .AsOption("--max-restart", Count(0), "How often a failed start is retried on the same node.")
            .Shown("max-restart", v => v),
        Of(d => d.MaxRelocate, (d, v) => d with { MaxRelocate = v })
            .InApi(g => g.MaxRelocate, (g, v) => g.MaxRelocate = v)
            .AsOption("--max-relocate", Count(0), "How many other nodes are tried after that.")
            .Shown("max-relocate", v => v),
        Of(d => d.BootOrder, (d, v) => d with { BootOrder = v })
            .InApi(g => g.BootOrder, (g, v) => g.BootOrder = v)
            .AsOption("--boot-order", OrNone(Count(0)), "Guests with a lower number start first; none for no order.")
            .Shown("boot order", v => (object?)v ?? "-"),
        Of(d => d.StartDelay, (d, v) => d with { StartDelay = v })
            .InApi(
                g => Time.FromApi(g.StartDelaySeconds, "startDelaySeconds"),
                (g, v) => g.StartDelaySeconds = v.TotalSeconds)
            .AsOption("--start-delay", Duration, "Delay before each start, such as 30s.")
            .Shown("start delay", Seconds),
        Of(d => d.After, (d, v) => d with { After = v })
            .InApi(g => [.. g.After.Select(ResourceId.Parse)], (g, v) => g.After = [.. v.Select(id => $"{id}")])
            with { Lines = d => [("after", Dependencies(d))] },
        Of(d => d.ReadinessTimeout, (d, v) => d with { ReadinessTimeout = v })
            .InApi(
                g => Time.FromApi(g.ReadinessTimeoutSeconds, "readinessTimeoutSeconds"),
                (g, v) => g.ReadinessTimeoutSeconds = v.TotalSeconds)
            .AsOption("--readiness-timeout", Duration, "How long to wait for each guest in --after."),
        Of(d => d.Rto, (d, v) => d with { Rto = v })
            .InApi(g => Time.FromApi(g.RtoSeconds, "rtoSeconds"), (g, v) => g.RtoSeconds = v?.TotalSeconds)
            .AsOption("--rto", OrNone(Duration), "Recovery time objective, such as 30s, or none.")
            .Shown("rto", v => v is { } rto ? Seconds(rto) : "-"),
        Of(d => d.OnStopFailure, (d, v) => d with { OnStopFailure = v })
            .InApi(
                g => (StopFailurePolicy)g.OnStopFailure,
                (g, v) => g.OnStopFailure = (Client.StopFailurePolicy)v)
            .AsOption("--on-stop-failure", Choice<StopFailurePolicy>, "error or fence: what follows a failed stop.")
            .Shown("on stop failure", v => v.Word()),
        Of(d => d.OnStorageFailure, (d, v) => d with { OnStorageFailure = v })
            .InApi(
                g => (StorageFailurePolicy)g.OnStorageFailure,
                (g, v) => g.OnStorageFailure = (Client.StorageFailurePolicy)v)
            .AsOption(
                "--on-storage-failure",
                Choice<StorageFailurePolicy>,
                "relocate, stop or nothing: what happens when its node loses its storage.")
            .Shown("on storage failure", v => v.Word()),
        Of(d => d.OnShutdown, (d, v) => d with { OnShutdown = v })
            .InApi(
                g => (GuestShutdownPolicy)g.OnShutdown.GetValueOrDefault(),
                (g, v) => g.OnShutdown = (Client.GuestShutdownPolicy)v)
            .AsOption(
                "--on-shutdown",
                Choice<GuestShutdownPolicy>,
                "restart or stop: what follows a clean shutdown from inside the guest or by virsh.")
            .Shown("on shutdown", v => v.Word()),
        Of(d => d.StartTimeout, (d, v) => d with { StartTimeout = v })
            .InApi(
                g => Time.FromApi(g.StartTimeoutSeconds, "startTimeoutSeconds"),
                (g, v) => g.StartTimeoutSeconds = v?.TotalSeconds)
            .AsOption("--start-timeout", DurationOrAuto, "How long a start may take, such as 20m, or auto.")
            .Shown("start timeout", SecondsOrAuto),
        Of(d => d.StopTimeout, (d, v) => d with { StopTimeout = v })
            .InApi(
                g => Time.FromApi(g.StopTimeoutSeconds, "stopTimeoutSeconds"),
                (g, v) => g.StopTimeoutSeconds = v?.TotalSeconds)
            .AsOption(
                "--stop-timeout",
                DurationOrAuto,
                "How long a shutdown may take before the guest is killed, such as 10m, or auto.")
            .Shown("stop timeout", SecondsOrAuto),
        Of(d => d.Priority, (d, v) => d with { Priority = v })
            .InApi(g => g.Priority ?? 0, (g, v) => g.Priority = v == 0 ? null : v)
            .AsOption("--priority", Count(int.MinValue), "A higher number gets room first in a recovery. Default: 0.")
            .Shown("priority", v => v),
        Of(d => d.IsExpendable, (d, v) => d with { IsExpendable = v })
            .InApi(g => g.Expendable ?? false, (g, v) => g.Expendable = v ? true : null)
            .AsOption("--expendable", OnOff, "on or off: whether it is shut down when a recovery needs its room.")
            .Shown("expendable", v => v ? "on" : "off"),
        Of(d => d.Rpo, (d, v) => d with { Rpo = v })
            .InApi(g => Time.FromApi(g.RpoSeconds, "rpoSeconds"), (g, v) => g.RpoSeconds = v?.TotalSeconds)
            .AsOption("--rpo", OrNone(Duration), "How old a replica may be for a failover, such as 1h, or none.")
            .Shown("rpo", v => v is { } rpo ? Seconds(rpo) : null),
        Of(d => d.IsCanary, (d, v) => d with { IsCanary = v })
            .InApi(g => g.Canary, (g, v) => g.Canary = v),
    ];

    public static IReadOnlyList<GuestProperty> All { get; } = [.. Summary, .. Hardware, .. Policies];

    public static string Seconds(TimeSpan value) => FormattableString.Invariant($"{value.TotalSeconds:0.###} s");

    private static GuestProperty<T> Of<T>(
        Func<ResourceDefinition, T> get, Func<ResourceDefinition, T, ResourceDefinition> set) => new(get, set);

    private static GuestProperty<T> OfHardware<T>(Func<GuestHardware, T> get, Func<GuestHardware, T, GuestHardware> set) =>
        new(d => get(d.Hardware), (d, v) => d with { Hardware = set(d.Hardware, v) });

    private static Func<string, string, T?> OrNone<T>(Func<string, string, T> parse)
        where T : struct => (text, option) => text == None ? null : parse(text, option);

    private static TimeSpan? DurationOrAuto(string text, string option) => text == Auto ? null : Duration(text, option);

    private static string SecondsOrAuto(TimeSpan? value) => value is { } duration ? Seconds(duration) : Auto;

    private static string AsIs(string text, string option) => text;

    private static string Text(Section file, string key) => file.Text(key);

    private static int CpuCount(Section file, string key) => file.Number(key, 1, MaxCpus);

    private static int Memory(Section file, string key) => file.Bytes(key) is >= BytesPerMib and var bytes
        ? (int)Math.Min(bytes / BytesPerMib, int.MaxValue)
        : throw file.Wrong(key, "is less than 1 MiB; expected a size with its unit, such as 512MiB or 4GiB");

    private static string Quoted(string argument) =>
        argument.Length == 0 || argument.Contains(' ', StringComparison.Ordinal) ? $"'{argument}'" : argument;

    private static string Dependencies(ResourceDefinition guest) => guest.After.IsEmpty
        ? "-"
        : $"{string.Join(", ", guest.After)} (each for {Seconds(guest.ReadinessTimeout)} at most)";
}
