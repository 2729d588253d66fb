using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;

namespace AkkaHa.Node.Checks;

/// <summary>
/// Finds what would keep the node from starting on this host, and settings that are probably unintended. It starts
/// nothing, switches no power, and writes only a temporary owner record on each storage, so it is safe while the daemon
/// runs.
/// </summary>
internal sealed class NodeCheck(NodeSettings settings, DeviceFactory devices, IToolRunner tools, TimeProvider time)
{
    private bool RunsGuests => !settings.Self.IsArbiter;

    /// <summary>One message for each problem found.</summary>
    public async Task<IReadOnlyList<string>> ProblemsAsync()
    {
        List<string?> problems =
        [
            .. settings.Doubts,
            DirectoryCheck.Problem("akkaha.data-directory", settings.DataDirectory),
            .. await AddressCheck.ProblemsAsync(settings).ConfigureAwait(false),
            .. ApiCheck.Problems(settings),
            SmtpPassword(),
            Fencing(),
        ];
        problems.AddRange(CertificateProblems());
        problems.AddRange(await devices.FenceProblemsAsync(settings).ConfigureAwait(false));
        problems.Add(ErrorOf(() => HostFacts.ReadMachineId(settings.MachineIdFile)));
        problems.Add(ErrorOf(() => HostFacts.ReadBootId(settings.BootIdFile)) ?? Guests());
        problems.Add(await RenamingAsync().ConfigureAwait(false));
        if (RunsGuests)
        {
            problems.Add(DirectoryCheck.Problem("akkaha.hypervisor.run-directory", settings.Hypervisor.RunDirectory));
            problems.Add(Memory());
            problems.Add(await WatchdogAsync().ConfigureAwait(false));
            problems.Add(ErrorOf(() => settings.Network.MigrationHost(settings.Self)));
            problems.AddRange(Programs());
            problems.Add(Accelerator());
            foreach (var driver in settings.OwnDrivers)
                problems.Add(await driver.ProblemAsync(settings.ForDrivers, tools).ConfigureAwait(false));
            var storages = settings.OwnStorages;
            var checks = storages.Select(s => StorageCheck.StartProblemAsync(s, storages, settings.Node, tools, time));
            problems.AddRange(await Task.WhenAll(checks).ConfigureAwait(false));
        }

        return [.. problems.OfType<string>()];
    }

    /// <summary>The checks that are safe inside the running daemon: they touch no lock, journal or watchdog.</summary>
    internal IEnumerable<string> HostProblems()
    {
        IEnumerable<string?> ofHypervisor = RunsGuests
            ? [Memory(), Accelerator(), ErrorOf(() => settings.Network.MigrationHost(settings.Self)), .. Programs()]
            : [];
        return ofHypervisor.Concat([Guests(), MissingWatchdog(), SmtpPassword()]).OfType<string>()
            .Concat(CertificateProblems());
    }

    /// <summary>A message that names the nodes without fencing; null if there are none.</summary>
    public string? Fencing() => FenceGapCheck.Problem(settings, devices.FenceLevels(settings));

    /// <summary>Warnings about expiring or expired certificates. They do not keep the node from starting.</summary>
    public IReadOnlyList<string> CertificateWarnings() => new CertificateCheck(settings, time).Warnings();

    /// <summary>Why other nodes would refuse this one.</summary>
    public IReadOnlyList<string> CertificateProblems() =>
    [
        .. new CertificateCheck(settings, time).Problems(),
        .. (new TlsMemory(settings.DataDirectory).Problem(settings) ?? TlsRequirement.Problem(settings)) is { } missing
            ? [missing]
            : Array.Empty<string>(),
    ];

    private string? Guests() => RunsGuests
        ? new GuestSettingsRecord(settings.DataDirectory).Problem(
            HostFacts.ReadBootId(settings.BootIdFile), string.Join('+', settings.Hypervisor.Types),
            settings.Hypervisor.RunDirectory, settings.Node)
        : new GuestSettingsRecord(settings.DataDirectory).ArbiterProblem(
            HostFacts.ReadBootId(settings.BootIdFile), settings.Hypervisor.RunDirectory, settings.Node);

    private async Task<string?> RenamingAsync()
    {
        var journal = StateStore.JournalIn(settings.DataDirectory);
        var replica = File.Exists(journal)
            ? await StateStore.ReadIfIntact(journal, settings.Node).ConfigureAwait(false)
            : null;
        var ownVoter = replica?.Configuration?.Voters.Values.FirstOrDefault(voter => voter.Replica == replica.Id);
        return ownVoter is { Node: var owner } && owner != settings.Node
            ? $"akkaha.node is {settings.Node}, but {journal} is the journal of {owner}. A node cannot be renamed: it would lose its vote and its guests. "
                + $"Set the name back, remove {owner} from the cluster, and let the host join as {settings.Node} with an empty data directory."
            : null;
    }

    private string? Memory() => HostFacts.MemoryMib() is { } host && host < settings.GuestMemoryMib
        ? FormattableString.Invariant(
            $"akkaha.host.guest-memory is {settings.GuestMemoryMib} MiB, but this host has {host} MiB: guests would be placed here that do not fit.")
        : null;

    private string? MissingWatchdog() =>
        settings.Watchdog.Device is { } device
        && !device.StartsWith(Watchdogs.EmulatedPrefix, StringComparison.Ordinal) && !File.Exists(device)
        && !WatchdogDevices.IsLoadable(device)
            ? $"akkaha.watchdog.device is {device}, which does not exist on this host. "
                + "Load the hardware watchdog driver, or run 'modprobe softdog'."
            : null;

    private async Task<string?> WatchdogAsync()
    {
        if (MissingWatchdog() is { } missing)
            return missing;
        if (settings.Watchdog.Device is { } own)
        {
            var isOurs = await devices.HasFeederAsync(settings).ConfigureAwait(false);
            return isOurs || WatchdogFacts.HolderOf(own) is not { } holder ? null
                : $"akkaha.watchdog.device is {own}, which another program is using ({holder}). Choose another "
                    + "watchdog, or make that program release it (for systemd: RuntimeWatchdogSec=off).";
        }

        try
        {
            // With no watchdog configured, this starts nothing and only detects one armed by an earlier daemon.
            await devices.WatchdogAsync(settings, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }

    private IEnumerable<string> Programs()
    {
        var uses = new List<(string Key, string? Program)>
        {
            ("akkaha.alerts.command", settings.Alerts?.Command.FirstOrDefault()),
            ("akkaha.alerts.mail", settings.Alerts is { Mail: not null, Smtp: null } ? AlertMail.Sendmail : null),
        };
        uses.InsertRange(0, settings.Drivers.Select(d => ("akkaha.hypervisor", d.Program(settings.ForDrivers))));
        uses.AddRange(settings.HealthCommands.Select(c => ($"akkaha.health.commands.{c.Key}", (string?)c.Value[0])));
        uses.AddRange(
            settings.Drivers.Select(d => ("akkaha.hypervisor (to clean up after a failed start)", d.CleanupProgram)));
        if (settings.Self.SecondAddress is not null)
            uses.Add(("akkaha.nodes (second-address)", "ip"));
        return uses.Where(u => u.Program is not null && ToolPath.Find(u.Program) is null).Select(u =>
            $"{u.Key} needs {u.Program}. {new ToolMissingException(u.Program!, ToolPath.PackageOf(u.Program!)).Message}");
    }

    private string? SmtpPassword() =>
        settings.Alerts?.Smtp?.Login is var (_, file) && SecretFile.Problem(file) is { } problem
            ? $"akkaha.alerts.smtp.password-file cannot be used: {problem}."
            : null;

    private string? Accelerator() =>
        settings.Accelerator == "kvm" && !HostFacts.HasKvm
        ? "akkaha.hypervisor.qemu.accelerator is kvm, but this host has no /dev/kvm, so guests cannot start here. "
            + "Enable hardware virtualization (VT-x, AMD-V) in the host's firmware."
        : null;

    private static string? ErrorOf<T>(Func<T> read)
    {
        try
        {
            read();
            return null;
        }
        catch (InvalidOperationException e)
        {
            return e.Message;
        }
    }
}
