using System.Diagnostics;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

/// <summary>A one-node cluster whose guests run under the real libvirt.</summary>
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
[Trait("Tier", "System")]
[Collection(LabCollection.Name)]
public sealed class LibvirtNodeTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly string _config;
    private Process? _machine;

    public LibvirtNodeTests()
    {
        CanaryDisk.Create(Path.Combine(_scratch.Folder, "100.raw"));
        _scratch.File("machine-id", "0f1e2d3c4b5a69788796a5b4c3d2e1f0\n");
        _config = _scratch.File("node.conf", $$"""
            akkaha {
              node = pve9
              data-directory = {{_scratch.Folder}}/data
              api.socket = {{_scratch.Folder}}/api.sock
              nodes { pve9 { address = "127.0.0.1:{{Ports.Free()}}" } }
              host { boot-id-file = {{_scratch.Folder}}/boot-id, machine-id-file = {{_scratch.Folder}}/machine-id, guest-memory = 1GiB }
              hypervisor.qemu.accelerator = tcg
              hypervisor { type = libvirt, run-directory = {{_scratch.Folder}}/run, libvirt.uri = "qemu+unix:///system?socket={{_scratch.Folder}}/libvirt/libvirt-sock" }
              storage { shared { type = dir, path = {{_scratch.Folder}}, shared = on } }
              # The machine may be busy with other things.
              storage-probe { deadline = 20s, rise = 1, fail-after = 60s }
            }
            """);
    }

    public void Dispose()
    {
        CutPower();
        _scratch.Dispose();
    }

    [Fact]
    public async Task After_a_power_cut_guests_wait_for_a_libvirt_that_comes_up_later_than_the_daemon()
    {
        SwitchOn();
        StartLibvirt();
        StartDaemon();
        await Until("status", answer => answer.Contains("online", StringComparison.Ordinal), "the cluster");
        var added = await Akkaha.Run(_scratch.Folder, "add", "vm:100", "--disk", $"shared:{_scratch.Folder}/100.raw", "--memory-mib", "16", "--config", _config, "--wait");
        Assert.Contains("vm:100: started on pve9", added.Output + added.Error, StringComparison.Ordinal);
        await UntilBooted(1);

        CutPower();
        SwitchOn();
        StartDaemon();
        await Until("status --json", answer => answer.Contains("failed to connect to the hypervisor", StringComparison.Ordinal), "what the guest waits for");
        StartLibvirt();

        await Until("status", answer => answer.Split('\n').Any(line => line.Contains("vm:100", StringComparison.Ordinal) && line.Contains("started     started", StringComparison.Ordinal)), "the guest");
        var events = await Akkaha.Run(_scratch.Folder, "events", "--config", _config);
        Assert.DoesNotContain("resource-error", events.Output, StringComparison.Ordinal);
        await UntilBooted(2);
        await UntilNewGuestsArePinned();
    }

    [Fact]
    public async Task A_running_libvirt_guest_is_adopted_without_a_restart_and_its_autostart_is_disabled()
    {
        SwitchOn();
        StartLibvirt();
        StartDaemon();
        await Until("status", answer => answer.Contains("online", StringComparison.Ordinal), "the cluster");
        await UntilLibvirt("version");
        await Virsh("define", _scratch.File("web01.xml", $"""
            <domain type='qemu'><name>web01</name><memory unit='MiB'>16</memory><vcpu>1</vcpu><os><type machine='pc'>hvm</type></os><features><acpi/></features>
            <devices><disk type='file' device='disk'><driver name='qemu' type='raw' cache='none'/><source file='{_scratch.Folder}/100.raw'/><target dev='hda' bus='ide'/></disk></devices></domain>
            """));
        await Virsh("autostart", "web01");
        await Virsh("start", "web01");
        await UntilBooted(1);

        await Until("status", answer => answer.Contains("1 on pve9", StringComparison.Ordinal), "the unmanaged guest");
        Assert.Contains("akkaha add web01", (await Akkaha.Run(_scratch.Folder, "add", "--config", _config)).Output, StringComparison.Ordinal);
        var added = await Akkaha.Run(_scratch.Folder, "add", "web01", "--rto", "60s", "--config", _config, "--wait");

        Assert.True(added.ExitCode == 0, added.Output + added.Error);
        Assert.Contains("web01, which runs on pve9, is vm:100 now and keeps running", added.Output, StringComparison.Ordinal);
        Assert.Contains("vm:100 (web01): started on pve9", added.Output, StringComparison.Ordinal);
        await UntilLibvirt("dominfo web01", answer => answer.Contains("Persistent:     yes", StringComparison.Ordinal) && answer.Contains("Autostart:      disable", StringComparison.Ordinal));
        await UntilBooted(1);
        await Until("status", answer => !answer.Contains("unmanaged", StringComparison.Ordinal), "the adoption");
        Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "set", "vm:100", "--state", "stopped", "--within", "0s", "--wait", "--config", _config)).ExitCode);
        Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "set", "vm:100", "--state", "started", "--wait", "--config", _config)).ExitCode);
        await UntilBooted(2);
        await UntilLibvirt("list --name", answer => answer.Trim() == "web01");
    }

    /// <summary>The defaults for a new guest are known soon after libvirt is up.</summary>
    private async Task UntilNewGuestsArePinned()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        var shown = "";
        while (!shown.Contains("machine:            pc-i440fx-", StringComparison.Ordinal) || !shown.Contains("cpu:                x86-64-v", StringComparison.Ordinal))
        {
            Assert.False(patience.IsCancellationRequested, $"no machine type was pinned in time: {shown}");
            await Akkaha.Run(_scratch.Folder, "remove", "vm:101", "--config", _config);
            await Akkaha.Run(_scratch.Folder, "add", "vm:101", "--disk", $"shared:{_scratch.Folder}/101.raw", "--memory-mib", "16", "--state", "disabled", "--config", _config);
            shown = (await Akkaha.Run(_scratch.Folder, "resource", "show", "vm:101", "--config", _config)).Output;
        }
    }

    private async Task<string> Virsh(params string[] arguments)
    {
        using var virsh = Process.Start(new ProcessStartInfo("virsh", ["--quiet", "--connect", $"qemu+unix:///system?socket={_scratch.Folder}/libvirt/libvirt-sock", .. arguments]) { RedirectStandardOutput = true })!;
        var told = await virsh.StandardOutput.ReadToEndAsync();
        await virsh.WaitForExitAsync();
        return told;
    }

    private async Task UntilLibvirt(string command, Predicate<string>? wanted = null)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        var told = "";
        while (!(wanted ?? (answer => answer.Length > 0))(told = await Virsh(command.Split(' '))))
            Assert.False(patience.IsCancellationRequested, $"libvirt was asked in vain for '{command}'; last it said: {told}");
    }

    /// <summary>A guest counts as started before it has written anything.</summary>
    private async Task UntilBooted(uint times)
    {
        var waited = Stopwatch.StartNew();
        uint? seen;
        while ((seen = CanaryDisk.Read(Path.Combine(_scratch.Folder, "100.raw")).State?.Boots) != times)
        {
            Assert.True(waited.Elapsed < TimeSpan.FromSeconds(120), $"waited in vain for boot {times} of the guest; its disk has seen {seen ?? 0}");
            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }
    }

    /// <summary>
    /// A machine is a PID namespace with a shell that runs the commands sent to it. Its run directory starts empty.
    /// </summary>
    private void SwitchOn()
    {
        _scratch.File("boot-id", $"{Guid.NewGuid()}\n");
        if (Directory.Exists(Path.Combine(_scratch.Folder, "run")))
            Directory.Delete(Path.Combine(_scratch.Folder, "run"), recursive: true);
        // PID 1 must reap orphans. bash does that while it reads, and sh does not.
        _machine = Process.Start(new ProcessStartInfo("unshare", ["--fork", "--pid", "--mount-proc", "--kill-child", "bash", "-c", "while read -r line; do eval \"$line\" & done"])
        {
            RedirectStandardInput = true,
        })!;
    }

    /// <summary>Kills every process at once, including guests.</summary>
    private void CutPower()
    {
        _machine?.Kill();
        _machine?.WaitForExit();
        _machine?.Dispose();
        _machine = null;
    }

    private void StartDaemon() => _machine!.StandardInput.WriteLine($"'{Akkaha.Program}' node run --config '{_config}' > '{_scratch.Folder}/daemon.log' 2>&1");

    private void StartLibvirt()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_scratch.Folder, "libvirt")).FullName;
        _machine!.StandardInput.WriteLine($"unshare --mount sh '{AppContext.BaseDirectory}/libvirtd.sh' '{folder}' > '{folder}/log' 2>&1");
    }

    private async Task Until(string command, Predicate<string> wanted, string what)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        while (true)
        {
            var answer = await Akkaha.Run(_scratch.Folder, [.. command.Split(' '), "--config", _config]);
            if (wanted(answer.Output))
                return;
            Assert.False(patience.IsCancellationRequested, $"waited in vain for {what}; last it said: {answer.Output}{answer.Error}");
        }
    }
}
