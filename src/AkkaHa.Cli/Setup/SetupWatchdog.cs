using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Whether a new node gets a watchdog, and which of its risks the operator accepts.</summary>
internal sealed record SetupWatchdog(bool AcceptsSoftdog, bool AcceptsVirtualHost)
{
    private const string SoftdogRisk =
        "This host has no hardware watchdog. softdog, on which Proxmox's HA relies by default, is a timer of the kernel "
        + "that it guards: if that kernel hangs in part, a guest can run twice and corrupt its disks.";

    private const string VirtualRisk =
        "This host is, or may be, a virtual machine. If it is ever paused, suspended or restored, its watchdog stands "
        + "still too, and a guest can run twice and corrupt its disks.";

    // An upgraded cluster keeps this if it has not been set up for watchdogs.
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(3);

    public static SetupWatchdog None { get; } = new(false, false);

    private static ToolRunner Tools => new(SystemClock.Instance);

    /// <summary>Whether it will reset the host, even if its timeout is no proof.</summary>
    public bool IsUsed { get; init; }

    public bool Proves { get; init; }

    /// <summary>Whether the platform holds the device, and hands it over in a step of its own.</summary>
    private bool IsOfPlatform { get; init; }

    private string Device { get; init; } = WatchdogDevices.Default;

    /// <summary>The timeout that the other nodes have, if the shared configuration lacks it.</summary>
    private TimeSpan? Timeout { get; init; }

    public static async Task<SetupWatchdog> ChooseAsync(
        SetupAnswers answers, NodeName own, SetupOptions options, ParseResult parsed, SetupFiles files,
        Questions? questions)
    {
        var given = new SetupWatchdog(parsed.GetValue(options.Softdog), parsed.GetValue(options.VirtualHost))
        {
            IsOfPlatform = answers.Driver.Setup is IClusterPlatform,
        };
        if (own == answers.Arbiter)
            return given;
        // A BMC dies with its host's mains, so every host gets a watchdog. Only one without a BMC is worth a risk.
        var facts = await given.FindAsync(files).ConfigureAwait(false);
        var mayAsk = answers.Bmcs.ContainsKey(own)
            ? given.IsOfPlatform && facts is not null
            : given.IsOfPlatform || given.AcceptsSoftdog || parsed.GetResult(options.Bmcs) is null;
        return await given.AskAsync(facts, mayAsk ? questions : null).ConfigureAwait(false);
    }

    /// <summary>
    /// A node that joins asks only about the risks that its cluster has not accepted. One that takes the place of a
    /// machine with a watchdog always gets one.
    /// </summary>
    public static async Task<SetupWatchdog> ChooseForJoinAsync(
        NodeSettings settings, InheritedWatchdog? old, SetupOptions options, ParseResult parsed, SetupFiles files,
        Questions? questions)
    {
        var cluster = settings.Watchdog;
        var trusted = old is { Proved: true } ? old.Settings : cluster;
        var choice = new SetupWatchdog(
            cluster.ProvesWithSoftdog || trusted.ProvesWithSoftdog || parsed.GetValue(options.Softdog),
            cluster.ProvesOnVirtualHost || trusted.ProvesOnVirtualHost || parsed.GetValue(options.VirtualHost))
        {
            IsOfPlatform = settings.DefaultDriver.Setup is IClusterPlatform,
            Device = old?.Settings.Device is { } device && !IsMissing(device) ? device : WatchdogDevices.Default,
            Timeout = old?.Settings.Timeout == cluster.Timeout ? null : old?.Settings.Timeout,
        };
        var lacksDevice = !settings.Self.IsArbiter && cluster.Device is null;
        if (lacksDevice && (cluster.Timeout > ShortTimeout || old is { Proved: true }))
        {
            var mayAsk = old is { Proved: true } || !settings.FenceLevels.ContainsKey(settings.Node);
            var facts = await choice.FindAsync(files).ConfigureAwait(false);
            choice = await choice.AskAsync(facts, mayAsk ? questions : null).ConfigureAwait(false);
        }

        return choice with
        {
            IsUsed = choice.IsUsed || (lacksDevice && old is not null),
            AcceptsSoftdog = choice.AcceptsSoftdog && !cluster.ProvesWithSoftdog,
            AcceptsVirtualHost = choice.AcceptsVirtualHost && !cluster.ProvesOnVirtualHost,
        };
    }

    /// <summary>The accepted risks, as lines of a configuration.</summary>
    public string Acceptances(string prefix) =>
        (AcceptsSoftdog ? $"{prefix}watchdog.proves-with-softdog = on\n" : "")
        + (AcceptsVirtualHost ? $"{prefix}watchdog.proves-on-virtual-host = on\n" : "");

    /// <summary>
    /// Loads softdog if the host has no watchdog, and returns the lines for the node's configuration.
    /// </summary>
    public async Task<string> PrepareAsync(SetupFiles files)
    {
        var hasDevice = IsUsed && (!files.IsOfThisHost || await ProvideAsync(Device).ConfigureAwait(false));
        return (hasDevice && !IsOfPlatform ? $"akkaha.watchdog.device = {Conversions.Quoted(Device)}\n" : "")
            + (Timeout is { } own
                ? FormattableString.Invariant($"akkaha.watchdog.timeout = {own.TotalSeconds}s\n")
                : "");
    }

    /// <summary>Loads a driver if the device is missing. Prints the reason and returns false if that fails.</summary>
    public static async Task<bool> ProvideAsync(string device)
    {
        await LoadHardwareAsync(device).ConfigureAwait(false);
        var problem = await WatchdogDevices.OfThisHost.ProvideAsync(device, Tools).ConfigureAwait(false);
        if (problem is not null)
            Console.WriteLine($"!!  This host gets no watchdog: {problem}");
        return problem is null;
    }

    // Also beside softdog, which Proxmox loads by itself.
    private static Task LoadHardwareAsync(string device) =>
        device == WatchdogDevices.Default ? WatchdogDevices.OfThisHost.LoadHardwareAsync(Tools) : Task.CompletedTask;

    private static bool IsMissing(string device) => Path.IsPathRooted(device) && !File.Exists(device);

    /// <summary>The host's best watchdog; null if it has none that resets it.</summary>
    private async Task<WatchdogFacts?> FindAsync(SetupFiles files)
    {
        if (!files.IsOfThisHost)
            return null;
        await LoadHardwareAsync(Device).ConfigureAwait(false);
        return WatchdogDevices.OfThisHost.Facts(Device) is { IsAlarmOnly: false } facts ? facts : null;
    }

    private async Task<SetupWatchdog> AskAsync(WatchdogFacts? facts, Questions? questions)
    {
        var holder = facts is null || IsOfPlatform ? null : WatchdogFacts.HolderOf(Device);
        var flaw = facts is null ? null : WatchdogAction.OfThisHost.WhyNoReset(facts) ?? facts.Warning(true);
        if ((holder is null ? flaw : $"another program uses it ({holder})") is { } why)
        {
            Console.WriteLine($"!!  {Device} cannot fence this host: {why}.");
            return this;
        }

        var (needsSoftdog, needsVirtual) =
            (facts is not { IsSoftware: false } && !AcceptsSoftdog, HostFacts.MayBeVirtual() && !AcceptsVirtualHost);
        if (!needsSoftdog && !needsVirtual)
            return this with { IsUsed = true, Proves = true };
        if (needsSoftdog)
            Console.WriteLine(SoftdogRisk);
        if (needsVirtual)
            Console.WriteLine(VirtualRisk);
        var question = $"Fail over on {(needsSoftdog ? "softdog's" : "its watchdog's")} timeout nevertheless?";
        if (await questions.ConfirmOrDefaultAsync(question, byDefault: IsOfPlatform).ConfigureAwait(false))
        {
            return this with
            {
                AcceptsSoftdog = AcceptsSoftdog || needsSoftdog,
                AcceptsVirtualHost = AcceptsVirtualHost || needsVirtual,
                IsUsed = true,
                Proves = true,
            };
        }

        var missing = $"{(needsSoftdog ? " --softdog" : "")}{(needsVirtual ? " --virtual-host" : "")}";
        Console.WriteLine($"No failover relies on the watchdog. To accept that risk: akkaha setup{missing}");
        // It still resets a host that hangs, whose new boot is a proof.
        return this with { IsUsed = true };
    }
}
