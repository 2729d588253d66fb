using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

[Requires("qemu-system-x86_64", "qemu-img")]
public sealed class QemuCheckTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_check_names_what_the_driver_or_QEMU_would_refuse()
    {
        await Real.RunAsync(
            "qemu-img", "create", "-f", "qcow2", "-u", "-F", "raw", "-b", "/no/base", _folder["top"], "1M");
        var fit = new VmDefinition(ResourceId.Vm(1), Guid.NewGuid(), [new(_folder["top"]), new("/dev/vg/inactive")])
        {
            Nics = [new(NicDefinition.UserNetwork, "52:54:00:00:00:01")],
            Display = "VGA",
            ExtraArguments = ["-device", "virtio-rng,max-bytes=1"],
        };
        var bridged = fit with { Id = ResourceId.Vm(2), Nics = [new("nobr0", "52:54:00:00:00:01")] };
        var lacking = fit with
        {
            Id = ResourceId.Vm(3),
            Disks = [new(_folder["top"]) { Format = DiskFormat.Qcow2 }],
            Machine = "pc-i440fx-99.0",
            Firmware = ("/no/code", null),
            ExtraArguments =
            [
                "-device", """{"driver":"no-device"}""", "-acpitable", "file=/no/slic",
                "-object", "tls-creds-x509,endpoint=server,dir=/no",
            ],
        };
        await using IHypervisor driver = new QemuHypervisor(new(Real.Pve1, _folder["run"]), Real.Tools, Real.Time);

        var found = await driver.CheckAsync([fit, bridged, lacking]);

        Assert.Null(found.GetValueOrDefault(fit.Id));
        Assert.Contains("no bridge nobr0", found[bridged.Id]);
        string[] missing = ["/no/base", "pc-i440fx-99.0", "/no/code", "no-device", "/no/slic", "/no/server-key.pem"];
        Assert.All(missing, name => Assert.Contains(name, found[lacking.Id]));
    }

    [Fact]
    public async Task A_block_driver_that_lacks_only_its_server_is_not_missing()
    {
        var missing = await new QemuParts(Real.Tools, path => path)
            .MissingAsync(ToolPath.Require("qemu-system-x86_64"), new([], ["nbd", "sheepdog"], [], HasSpice: false));

        Assert.StartsWith("QEMU lacks the block driver sheepdog", Assert.Single(missing));
    }

    [Fact]
    public async Task A_wrapper_script_is_never_run()
    {
        var wrapper = _folder.Script("qemu", $"touch {_folder["ran"]}");

        Assert.Empty(await new QemuParts(Real.Tools, path => path).MissingAsync(wrapper, new(["qxl"], [], [], true)));
        Assert.False(File.Exists(_folder["ran"]));
    }
}
