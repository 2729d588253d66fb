using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

// The kernel reports an open disk under a different path than the guest's definition.
public sealed partial class UnmanagedCopyTests
{
    [Theory]
    [InlineData("qemu-system-i386 -accel tcg,tb-size=8 -m 16 -nodefaults -display none -name web01 -drive format=raw,if=ide,file=")]
    [InlineData("qemu-nbd -f raw -k \"$PWD/nbd\" ")]
    public async Task A_writer_is_found_though_its_share_was_unmounted_lazily(string command)
    {
        var (share, disk) = (Directory.CreateDirectory(_folder["share"]).FullName, _folder["share/d.raw"]);
        await using var host = Host(disk);
        await Real.RunAsync("mount", "-t", "tmpfs", "tmpfs", share);
        try
        {
            CanaryDisk.Create(disk);
            await WritesAsync(StartShell($"exec {command}{disk}"), disk);
        }
        finally
        {
            await Real.RunAsync("umount", "--lazy", share);
        }

        Assert.Equal(_byHand[0].Process.Id, (await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(disk)]), isPlaced: false))?.ProcessId);
    }

    [Theory]
    [InlineData("hard link")]
    [InlineData("name that was gone")]
    [InlineData("overlay")]
    public async Task A_second_copy_is_reported_even_if_the_guest_writes_its_disk_through_another_path(string way)
    {
        await using var host = Host();
        await Real.RunAsync("ln", _folder["d.raw"], _folder["hard.raw"]);
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", _folder["d.raw"], _folder["overlay"]);
        await host.FindStrangersAsync();
        var written = _folder[way switch { "hard link" => "hard.raw", "overlay" => "overlay", _ => "d.raw" }];
        Start("-name", "vm-4711", "-drive", $"format={(way == "overlay" ? "qcow2" : "raw")},if=ide,file={written}");
        await WritesAsync(_byHand[0], written);
        if (way == "name that was gone")
        {
            File.Delete(_folder["d.raw"]);
            File.Move(_folder["hard.raw"], _folder["d.raw"]);
        }

        Start("-name", "vm-4711", "-drive", UnlockedDisk);

        var listed = Assert.Single(await Real.EventuallyAsync(() => LookAsync(host), guests => guests is [{ SecondCopy: not null }], "the second copy"));
        Assert.Equal(_byHand[1].Process.Id, listed.SecondCopy);
    }

    [Fact]
    public async Task An_older_clone_with_the_guests_name_and_a_disk_of_its_own_does_not_make_the_guest_a_second_copy()
    {
        await using var host = Host();
        CanaryDisk.Create(_folder["clone.raw"]);
        Start("-name", "vm-4711", "-drive", "format=raw,if=ide,file={folder}/clone.raw");
        await WritesAsync(_byHand[0], _folder["clone.raw"]);
        Start("-name", "vm-4711", "-drive", UnlockedDisk);
        await WritesAsync(_byHand[1], _folder["d.raw"]);
        Start("-name", "vm-4711", "-drive", UnlockedDisk);

        var listed = Assert.Single(await Real.EventuallyAsync(() => LookAsync(host), guests => guests is [{ SecondCopy: not null }], "the second copy"));

        Assert.Equal(_byHand[2].Process.Id, listed.SecondCopy);
    }

    [Theory]
    [InlineData("vm-4711")]
    [InlineData("web02")]
    public async Task A_guest_that_its_command_starts_with_a_hard_link_to_the_disk_of_another_is_killed(string name)
    {
        await using var host = CommandHost($"-name {name} -drive format=raw,if=virtio,file={_folder["hard.raw"]}");
        await Real.RunAsync("ln", _folder["other.raw"], _folder["hard.raw"]);
        await host.FindStrangersAsync();

        var started = await host.StartAsync(Definition(Id, Uuid), Real.Token(1));
        await host.CloseGateAsync("the test is over", Real.Patience);

        Assert.Contains("attached a disk of vm:4712", started.Detail, StringComparison.Ordinal);
    }

    /// <summary>The periodic scan of a node.</summary>
    private static async Task<IReadOnlyList<RunningGuest>> LookAsync(VmHost host)
    {
        await host.FindStrangersAsync();
        return await host.ListAsync();
    }
}
