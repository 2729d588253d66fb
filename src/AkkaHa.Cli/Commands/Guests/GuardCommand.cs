using System.CommandLine;
using AkkaHa.Devices.Drivers.Guard;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>akkaha guard install | uninstall | status</c>, and the entry point of libvirt's hook.</summary>
internal static class GuardCommand
{
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(30);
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

    public static async Task<int> Install(NodeSettings settings, CancellationToken stop)
    {
        RequireLibvirt(settings);
        NodeGuard.Hook(settings, SystemClock.Instance).Install([Path.Combine(AppContext.BaseDirectory, "akkaha")]);
        var next = await ReloadLibvirt(stop).ConfigureAwait(false) ? "" : " Restart libvirtd to activate it.";
        Console.WriteLine($"Installed the start guard as {LibvirtHook.DefaultPath}.{next}");
        return ExitCodes.Ok;
    }

    /// <summary>The guard's state on this host.</summary>
    public static async Task<Finding> Check(NodeSettings settings)
    {
        if (NodeGuard.IsProxmox(settings) && !settings.Hypervisor.ProxmoxHookscript)
            return new(false, "The start guard is off (akkaha.hypervisor.proxmox.hookscript).") { IsOpen = true };
        if (NodeGuard.Served(settings, SystemClock.Instance) is not { IsInstalled: true })
            return new(true, "No start guard is installed: virsh can start a guest twice. Run: akkaha guard install");
        var socket = NodeGuard.Files(settings).Socket;
        return await GuardSocket.AskAsync(socket, GuardSocket.Status).ConfigureAwait(false) is { } reason
            ? new(false, $"The start guard is installed, but not verified. {reason}") { IsOpen = true }
            : new(false, "The start guard is active.");
    }

    private static async Task<int> Status(NodeSettings settings, CancellationToken stop)
    {
        if (!NodeGuard.IsProxmox(settings))
            RequireLibvirt(settings);
        var finding = await Check(settings).WaitAsync(stop).ConfigureAwait(false);
        Console.WriteLine(finding.Text);
        return finding.IsProblem || finding.IsOpen ? ExitCodes.Failed : ExitCodes.Ok;
    }

    private static async Task<int> Uninstall(NodeSettings settings, CancellationToken stop)
    {
        if (NodeGuard.IsProxmox(settings))
            RequireLibvirt(settings);
        var time = SystemClock.Instance;
        if (!File.Exists(LibvirtHook.DefaultPath))
        {
            Console.WriteLine("No start guard is installed.");
            return ExitCodes.Ok;
        }

        File.Delete(LibvirtHook.DefaultPath);
        Console.WriteLine("Removed the start guard.");
        var socket = NodeGuard.Files(settings).Socket;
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

    private static async Task<bool> ReloadLibvirt(CancellationToken stop)
    {
        if (!Directory.Exists("/run/systemd/system"))
            return false;
        // Patterns match loaded units only, and a host has either the monolithic daemon or the modular one.
        string[] arguments = ["try-reload-or-restart", "libvirt[d].service", "virtqemu[d].service"];
        var reload = new ToolCommand("systemctl", arguments, ReloadTimeout);
        return (await new ToolRunner(SystemClock.Instance).RunAsync(reload, stop).ConfigureAwait(false)).Succeeded;
    }

    private static void RequireLibvirt(NodeSettings settings)
    {
        if (NodeGuard.IsProxmox(settings))
            throw new InvalidOperationException("On Proxmox, 'akkaha add' and 'akkaha remove' set each guest's guard.");
        if (!NodeGuard.Applies(settings))
        {
            throw new InvalidOperationException($"{settings.Node} cannot use the start guard. It is for nodes that run "
                + "guests on qemu:///system, with hypervisor.type libvirt or qemu.");
        }
    }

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
            return refusal is null ? ExitCodes.Ok : throw new InvalidOperationException(refusal);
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
