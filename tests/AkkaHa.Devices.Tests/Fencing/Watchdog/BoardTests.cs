using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Processes;
using Xunit.Abstractions;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>The feeder on Debian's kernel and QEMU's boards, with the drivers blacklisted as on Proxmox.</summary>
[Trait("Tier", "Long")]
[Requires("qemu-system-x86_64", "modprobe", "/bin/busybox", Kernel + "/boot")]
public sealed class BoardTests(ITestOutputHelper output) : IDisposable
{
    private const string Kernel = "/var/cache/akkaha-tests/kernel-generic";
    private const string Chipset = "-M q35 -global ICH9-LPC.noreboot=false";
    private const string Bmc = "-M pc -device ipmi-bmc-sim,id=bmc -device isa-ipmi-kcs,bmc=bmc";
    private const string PciCard = "-M pc -device i6300esb";

    // In the order of their dependencies.
    private static readonly string[] _diskModules =
    [
        "virtio_ring", "virtio", "virtio_pci_modern_dev", "virtio_pci_legacy_dev", "virtio_pci", "virtio_blk",
        "crc16", "crc32c_generic", "mbcache", "jbd2", "ext4",
    ];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Chipset, "iTCO_wdt")]
    [InlineData(Bmc, "IPMI")]
    [InlineData(PciCard, "i6300ESB timer")]
    public async Task No_reset_comes_later_than_the_bound_assumes_or_a_drill_measures(string board, string driver)
    {
        var console = await BootAsync(board, BoardProgram.Drill);

        var boots = console.Split($"board: driver {driver}; proves")[1..];
        string[] bases = driver == "iTCO_wdt" ? ["Assumed", "Derived", "Measured"] : ["Assumed", "Measured"];
        Assert.True(boots.Length == bases.Length, console);
        for (var boot = 0; boot < boots.Length - 1; boot++)
        {
            var (before, after) = (Last(boots[boot], bases[boot]), Last(boots[boot + 1], "drilled"));
            var lived = Last(boots[boot], "alive") - Last(boots[boot], "withheld");
            output.WriteLine($"{driver}: {bases[boot]} {before} s, measured {after} s, alive for {lived:0.00} s");
            // The last keepalive came up to a second before the drill.
            Assert.InRange(lived, BoardProgram.Timeout.TotalSeconds - 1.5, Math.Min(before, after));
            Assert.InRange(after, BoardProgram.Timeout.TotalSeconds, lived + 3);
            Assert.Equal(boot == 0, boots[boot].Contains("softdog is fed too", StringComparison.Ordinal));
        }

        Assert.InRange(Last(boots[^1], "Measured"), 0, BoardProgram.Timeout.TotalSeconds + 2);
    }

    [Fact]
    public async Task The_death_of_the_feeder_does_not_delay_the_reset()
    {
        var console = await BootAsync($"{PciCard} -no-reboot", BoardProgram.Death);

        var lived = Last(console, "orphaned") - Last(console, "withheld");
        output.WriteLine($"alive for {lived:0.00} s");
        Assert.InRange(lived, BoardProgram.Timeout.TotalSeconds - 1.5, Last(console, "Assumed"));
    }

    [Fact]
    public async Task Softdog_resets_a_host_whose_hardware_watchdog_does_not()
    {
        var console = await BootAsync($"{PciCard} -no-reboot -watchdog-action none", BoardProgram.LeaseEnd);

        Assert.Contains("softdog: Initiating system reboot", console, StringComparison.Ordinal);
        Assert.InRange(Last(console, "alive") - Last(console, "starved"), 0, BoardProgram.Timeout.TotalSeconds);
    }

    private static double Last(string console, string what) =>
        Regex.Matches(console, $@"board: {what} (\d+\.\d{{2,}})\s") is [.., var match]
            ? double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : throw new Xunit.Sdk.XunitException($"The board never said '{what}':\n{console}");

    /// <summary>Runs the board through its resets, until it powers off, and returns its console.</summary>
    private async Task<string> BootAsync(string board, string fault)
    {
        var modules = Directory.GetDirectories($"{Kernel}/lib/modules").Single();
        await CopyDriversAsync(modules);
        var modprobe = ToolPath.Find("modprobe")!;
        await SoftdogGuest.MakeDiskAsync(_folder, modprobe, "/usr/bin/sh", "/usr/bin/sleep");
        var init = _folder.Write("init", $"""
            #!/busybox sh
            /busybox mkdir /disk
            for module in {string.Join(' ', _diskModules)}; do /busybox insmod /$module.ko; done
            /busybox mount -t devtmpfs dev /dev
            until /busybox mount -t ext4 /dev/vda /disk; do /busybox sleep 0.1; done
            /busybox mount -t devtmpfs dev /disk/dev
            /busybox mount -t proc proc /disk/proc
            /busybox mount -t sysfs sys /disk/sys
            export PATH={Path.GetDirectoryName(modprobe)}:/usr/bin DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
            export DOTNET_EnableDiagnostics=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCounting=0
            # udev would load the chipset's bridge.
            /busybox chroot /disk {modprobe} lpc_ich
            /busybox chroot /disk /dotnet/dotnet /app/AkkaHa.Devices.Tests.dll {BoardProgram.Command} {fault}
            [ {fault} != {BoardProgram.Death} ] || for _ in $(/busybox seq 300); do
                echo "board: orphaned $(/busybox cat /disk/proc/uptime)"
                /busybox sleep 0.1
            done
            /busybox poweroff -f

            """);
        var early = _diskModules
            .Select(name => Directory.GetFiles(modules, $"{name}.ko", SearchOption.AllDirectories)[0]);
        await File.WriteAllBytesAsync(_folder["initrd"], SoftdogGuest.Archive([init, "/bin/busybox", .. early]));
        string[] arguments =
        [
            // Its clock counts its own instructions, so that a busy host does not look like a stall.
            .. $"{board} -accel tcg -icount shift=1 -cpu Westmere -m 512 -nodefaults -display none".Split(' '),
            "-kernel", Directory.GetFiles($"{Kernel}/boot", "vmlinuz-*").Single(), "-initrd", _folder["initrd"],
            "-append", "console=ttyS0 quiet cryptomgr.notests mitigations=off", "-serial", $"file:{_folder["console"]}",
            "-drive", $"file={_folder["disk"]},format=raw,if=virtio,cache=unsafe",
        ];
        var qemu = await Real.Tools.RunAsync(new("qemu-system-x86_64", arguments, TimeSpan.FromMinutes(8)));
        var console = await File.ReadAllTextAsync(_folder["console"]);
        Assert.True(qemu.Succeeded, $"{qemu.Exit} {qemu.Error}\n{console}");
        return console;
    }

    private async Task CopyDriversAsync(string modules)
    {
        var (root, version) = (_folder["root"], Path.GetFileName(modules));
        foreach (var directory in (string[])["sys", "etc/modprobe.d", $"lib/modules/{version}"])
            Directory.CreateDirectory($"{root}/{directory}");
        string[] drivers = ["watchdog", "char/ipmi", "mfd/lpc_ich.ko", "platform/x86/intel", "mfd/intel_pmc_bxt.ko"];
        var sources = drivers.Select(driver => $"{modules}/kernel/drivers/{driver}");
        await Real.RunAsync("cp", ["-r", .. sources, $"{root}/lib/modules/{version}"]);
        await Real.RunAsync("depmod", "-b", root, version);
        var names = Directory.GetFiles($"{modules}/kernel/drivers/watchdog", "*.ko").Append("ipmi_watchdog")
            .Select(file => $"blacklist {Path.GetFileNameWithoutExtension(file)}");
        await File.WriteAllLinesAsync($"{root}/etc/modprobe.d/watchdogs.conf", names);
    }
}
