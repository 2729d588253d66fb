using System.CommandLine;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>akkaha guard install | uninstall | status</c>, and the entry point of libvirt's hook.</summary>
internal static class GuardCommand
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create() => new("guard", "Manage the libvirt hook that blocks unsafe manual starts.")
    {
        OnThisHost("install", "Install the start guard on this host, and reload libvirt.", Install),
        OnThisHost("uninstall", "Remove the start guard from this host.", Uninstall),
        OnThisHost("status", "Show whether the start guard works on this host; exit code 1 if not.", Status),
        Hook(),
        Hookscript(),
    };

    private static async Task<int> Install(NodeSettings settings, CancellationToken stop)
    {
        var hook = Required(settings) as LibvirtHook ?? throw SetPerGuest();
        await LibvirtSetup.InstallGuardAsync(settings.SetupHost(), hook, stop).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static async Task<int> Status(NodeSettings settings, CancellationToken stop)
    {
        var finding = await Required(settings).StatusAsync().WaitAsync(stop).ConfigureAwait(false);
        Console.WriteLine(finding.Text);
        return finding.IsProblem || finding.IsOpen ? ExitCodes.Failed : ExitCodes.Ok;
    }

    private static async Task<int> Uninstall(NodeSettings settings, CancellationToken stop)
    {
        var time = SystemClock.Instance;
        if (settings.StartGuard(time) is ProxmoxHook)
            throw SetPerGuest();
        if (!File.Exists(LibvirtHook.DefaultPath))
        {
            Console.WriteLine("No start guard is installed.");
            return ExitCodes.Ok;
        }

        File.Delete(LibvirtHook.DefaultPath);
        Console.WriteLine("Removed the start guard.");
        var socket = settings.ForDrivers.GuardFiles.Socket;
        var began = time.GetTimestamp();
        while (LocalSocket.Refusal(socket) is null && time.GetElapsedTime(began) < ConfirmTimeout)
        {
            if (await GuardSocket.AskAsync(socket, GuardSocket.Status).ConfigureAwait(false) is null)
                return ExitCodes.Ok;
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }

        Console.WriteLine($"Warning: the cluster could not be informed, and assumes that {settings.Node} is guarded. "
            + "Do not start a managed guest here while the other nodes can start it.");
        return ExitCodes.Ok;
    }

    private static IGuardHook Required(NodeSettings settings) => settings.StartGuard(SystemClock.Instance)
        ?? throw new InvalidOperationException($"{settings.Node} cannot use the start guard. It is for nodes that run "
            + "guests on qemu:///system, with hypervisor.type libvirt or qemu.");

    private static InvalidOperationException SetPerGuest() =>
        new("On Proxmox, the daemon installs and removes the guard. See the setting hypervisor.proxmox.hookscript.");

    private static Command OnThisHost(string name, string help, Func<NodeSettings, CancellationToken, Task<int>> run)
    {
        var config = ConfigOption.Create();
        var command = new Command(name, help) { config };
        command.SetAction((parsed, stop) =>
            CommandRunner.Run(() => run(SettingsReader.ReadFile(parsed.GetValue(config)!.FullName), stop)));
        return command;
    }

    private static Command Hookscript()
    {
        var data = new Argument<string>("data-directory");
        var run = new Argument<string>("run-directory");
        var vmid = new Argument<string>("vmid");
        var worker = new Argument<int>("worker-pid");
        var command = new Command("proxmox-hook", "Check the start of a Proxmox guest.") { data, run, vmid, worker };
        command.Hidden = true;
        command.SetAction(parsed => CommandRunner.Run(async () =>
        {
            var files = new GuardFiles(parsed.GetValue(data)!, parsed.GetValue(run)!);
            var refusal = await ProxmoxHook.CheckAsync(
                new ProxmoxHost(), files, parsed.GetValue(vmid)!, parsed.GetValue(worker),
                Environment.GetEnvironmentVariable).ConfigureAwait(false);
            if (refusal is null)
                return ExitCodes.Ok;
            await Console.Error.WriteLineAsync(refusal).ConfigureAwait(false);
            return ExitCodes.Failed;
        }));
        return command;
    }

    // It takes directories rather than the configuration: a typo there must not affect domain starts.
    private static Command Hook()
    {
        var data = new Argument<string>("data-directory");
        var run = new Argument<string>("run-directory");
        var libvirt = new Argument<int>("libvirt-pid");
        var command = new Command("libvirt-hook", "Check the domain on standard input.") { data, run, libvirt };
        command.Hidden = true;
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            var files = new GuardFiles(parsed.GetValue(data)!, parsed.GetValue(run)!);
            using var input = new StreamReader(Console.OpenStandardInput());
            var xml = await input.ReadToEndAsync(stop).ConfigureAwait(false);
            var prepare = new LibvirtPrepare(files, SystemClock.Instance);
            if (await prepare.CheckAsync(xml, parsed.GetValue(libvirt)).ConfigureAwait(false) is not { } refusal)
                return ExitCodes.Ok;
            await Console.Error.WriteLineAsync(refusal).ConfigureAwait(false);
            return LibvirtHook.Refused;
        }));
        return command;
    }
}
