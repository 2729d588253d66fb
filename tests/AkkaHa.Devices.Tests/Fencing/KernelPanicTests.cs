using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>
/// Debian's kernel panics in QEMU, whose IPMI interface is connected to the simulated BMC. That BMC refuses event
/// messages, so only the panic's text reaches its log.
/// </summary>
[Trait("Tier", "Long")]
[Requires("ipmi_sim", "ipmitool", "qemu-system-x86_64", "busybox", "cpio", Kernel + "/boot")]
public sealed class KernelPanicTests : IDisposable
{
    private const string Kernel = "/var/cache/akkaha-tests/kernel-generic";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("none", false)]
    [InlineData("string", true)]
    public async Task A_real_panic_is_recognized_if_the_driver_logs_it(string action, bool isLogged)
    {
        var (lan, serial) = (FreePort(SocketType.Dgram), FreePort(SocketType.Stream));
        var bmc = BmcSimulator.Create(new("pve1", _folder["bmc"], lan, "/bin/true") { Password = "secret" }, Real.Time);
        await File.AppendAllTextAsync(_folder["bmc/bmc.conf"], $"\n  serial 15 127.0.0.1 {serial} codec VM\n");
        await bmc.StartAsync();
        try
        {
            var settings = new IpmiSettings("bmc", "127.0.0.1", "admin", bmc.PasswordFile) { Port = lan };
            IFenceDevice device = new IpmiDevice(settings, Real.Tools, Real.Time);
            var reader = new EventLogReader(Real.Pve1, device.Name, device.EventLog!);
            var mark = await reader.MarkAsync();

            Assert.Contains("Kernel panic - not syncing: sysrq", await PanicAsync(action, serial));

            Assert.Equal(isLogged, await reader.ShowsPanicAfterAsync(mark));
            Assert.False(await reader.ShowsPanicAfterAsync(await reader.MarkAsync()));
        }
        finally
        {
            await bmc.StopAsync();
        }
    }

    private static int FreePort(SocketType type)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    /// <summary>Boots the kernel, crashes it, and returns its console.</summary>
    private async Task<string> PanicAsync(string action, int bmcPort)
    {
        Directory.CreateDirectory(_folder["root/proc"]);
        await File.WriteAllTextAsync(_folder["root/init"], $"""
            #!/busybox sh
            /busybox mount -t proc proc /proc
            /busybox insmod /ipmi_msghandler.ko panic_op={action}
            /busybox insmod /ipmi_si.ko
            echo c >/proc/sysrq-trigger
            """);
        // QEMU 7.2 crashes if the BMC is connected before its interface exists. With "reconnect" that happens later.
        var qemu = await Real.Tools.RunAsync(new("sh", ["-ec", $"""
            cd {_folder["root"]}; chmod +x init; cp "$(command -v busybox)" .
            cp {Kernel}/lib/modules/*/kernel/drivers/char/ipmi/ipmi_*.ko .
            find . | cpio --quiet -o -H newc >../initrd
            qemu-system-x86_64 -accel tcg -m 256 -nodefaults -display none -no-reboot -serial stdio \
              -kernel {Kernel}/boot/vmlinuz-* -initrd ../initrd -append 'console=ttyS0 quiet panic=-1' \
              -chardev socket,id=bmc,host=127.0.0.1,port={bmcPort},reconnect=1 \
              -device ipmi-bmc-extern,id=bmc0,chardev=bmc -device isa-ipmi-kcs,bmc=bmc0
            """], TimeSpan.FromMinutes(5)));
        return qemu.Output + qemu.Error;
    }
}
