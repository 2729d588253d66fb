using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests.Drivers.Qemu;

namespace AkkaHa.Devices.Tests.Storage;

[Requires("qemu-system-x86_64", "qemu-img")]
public sealed class DiskCheckTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-disks").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Sound_damaged_and_raw_images_are_distinguished()
    {
        var (sound, damaged) = (Path.Combine(_folder, "sound"), Path.Combine(_folder, "damaged"));
        foreach (var image in new[] { sound, damaged })
        {
            await Real.RunAsync("qemu-img", "create", "-q", "-f", "qcow2", image, "8M");
            await Real.RunAsync("qemu-io", "-f", "qcow2", "-c", "write 0 1M", image);
        }

        // The header gives the offset of the refcount table at byte 48. Without its entries, every used cluster has a
        // wrong refcount.
        using (var file = File.Open(damaged, FileMode.Open))
        {
            var header = new byte[56];
            file.ReadExactly(header);
            file.Position = System.Buffers.Binary.BinaryPrimitives.ReadInt64BigEndian(header.AsSpan(48));
            file.Write(new byte[8]);
        }

        var found = await new DiskCheck(Real.Tools, Real.Patience).CheckAsync(new ResourceDefinition(
            ResourceId.Vm(100), Guid.Empty, "", 64, 1,
            [Disk(sound, DiskFormat.Qcow2), Disk(damaged, DiskFormat.Qcow2), Disk("/raw", DiskFormat.Raw), Disk(Path.Combine(_folder, "none"), DiskFormat.Qcow2)]));

        Assert.Contains($"{sound} has no errors", found, StringComparison.Ordinal);
        Assert.Contains($"{damaged} is DAMAGED", found, StringComparison.Ordinal);
        Assert.Contains("/raw is raw", found, StringComparison.Ordinal);
        Assert.Contains("none could not be checked", found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_that_a_guest_is_writing_gets_no_verdict()
    {
        var image = Path.Combine(_folder, "live");
        await Real.RunAsync("qemu-img", "create", "-q", "-f", "qcow2", image, "8M");
        await using var hypervisor = new QemuHypervisor(QemuHypervisorTests.Settings(Path.Combine(_folder, "run"), "pve1"), Real.Tools, Real.Time);
        var spawned = await hypervisor.SpawnPausedAsync(
            new VmDefinition(ResourceId.Vm(100), Guid.Empty, [new VmDisk(image) { Format = DiskFormat.Qcow2, Bus = DiskBus.Ide }]) { MemoryMib = 16 }, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);

        var guest = new ResourceDefinition(ResourceId.Vm(100), Guid.Empty, "", 16, 1, [Disk(image, DiskFormat.Qcow2)]);
        var beside = await new DiskCheck(Real.Tools, Real.Patience).CheckAsync(guest);
        await hypervisor.KillAsync(ResourceId.Vm(100));

        Assert.Contains("is in use by a running guest", beside, StringComparison.Ordinal);
        Assert.Contains("has no errors", await new DiskCheck(Real.Tools, Real.Patience).CheckAsync(guest), StringComparison.Ordinal);
    }

    private static DiskDefinition Disk(string path, DiskFormat format) => new("nfs", path) { Format = format };
}
