using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

// A process that waits for a migration must not hide other copies.
public sealed partial class UnmanagedCopyTests
{
    private const string UnlockedDisk = "format=raw,if=ide,file.locking=off,file={disk}";

    [Fact]
    public async Task A_running_copy_represents_the_guest_even_if_an_older_one_awaits_a_migration()
    {
        await using var host = Host();
        Start("-name", "vm-4711", "-incoming", "defer", "-drive", UnlockedDisk);
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests is [{ State: RunState.Paused }], "the copy that waits");
        Start("-name", "vm-4711", "-drive", UnlockedDisk);
        await WritesAsync(_byHand[1], _folder["d.raw"]);

        var listed = Assert.Single(await host.ListAsync());

        Assert.Equal((RunState.Running, _byHand[1].Process.Id), (listed.State, listed.ProcessId));
    }

    [Fact]
    public async Task A_copy_that_writes_a_different_file_is_paused_once_it_has_migrated_its_guest()
    {
        await using var host = Host();
        Start("-name", "vm-4711", "-drive", $"format=raw,if=ide,file={_folder.Write("pivoted.raw", new string(' ', 4096))}", "-monitor", $"unix:{_folder["monitor"]},server=on,wait=off");
        await WritesAsync(_byHand[0], _folder["pivoted.raw"]);
        Assert.Equal(RunState.Running, Assert.Single(await host.ListAsync()).State);

        using var monitor = await MonitorAsync();
        await monitor.SendAsync(Encoding.UTF8.GetBytes("migrate \"exec:cat >/dev/null\"\n"));

        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests is [{ Standstill: Standstill.Leaving }], "the source that stands still");
    }

    [Fact]
    public async Task Two_processes_that_write_a_different_file_are_two_copies()
    {
        await using var host = Host();
        var pivoted = $"format=raw,if=ide,file.locking=off,file={_folder.Write("pivoted.raw", new string(' ', 4096))}";
        Start("-name", "vm-4711", "-drive", pivoted);
        await WritesAsync(_byHand[0], _folder["pivoted.raw"]);
        Start("-name", "vm-4711", "-drive", pivoted);

        var listed = Assert.Single(await Real.EventuallyAsync(() => host.ListAsync(), guests => guests is [{ SecondCopy: not null }], "the second copy"));

        Assert.Equal(_byHand[1].Process.Id, listed.SecondCopy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_copy_that_boots_beside_or_before_a_migration_destination_is_a_second_copy(bool isOlder)
    {
        await using var host = Host();
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        try
        {
            if (isOlder)
            {
                Start("-name", "vm-4711", "-drive", UnlockedDisk);
                await WritesAsync(_byHand[0], _folder["d.raw"]);
            }

            Assert.NotNull((await host.PrepareIncomingAsync(Definition(Id, Uuid), Real.Token(1), "tcp:127.0.0.1:0")).Address);
            if (!isOlder)
                Start("-name", "vm-4711", "-drive", UnlockedDisk);

            var listed = Assert.Single(await Real.EventuallyAsync(() => host.ListAsync(), guests => guests[0].SecondCopy is not null, "the second copy"));

            Assert.Equal((RunState.Incoming, _byHand[0].Process.Id), (listed.State, listed.SecondCopy));
        }
        finally
        {
            await host.CloseGateAsync("the test is over", Real.Patience);
        }
    }

    [Fact]
    public async Task Another_guest_that_is_about_to_arrive_with_the_disk_is_named_before_a_start()
    {
        await using var host = Host();
        var other = new GuestTraits(ResourceId.Vm(4712), Guid.NewGuid(), [_folder["other.raw"]]);
        host.KnowAlso([other]);
        Start("-uuid", other.Uuid.ToString(), "-incoming", "defer", "-drive", UnlockedDisk);
        await OpensAsync(_byHand[0], _folder["d.raw"]);

        Assert.Equal(other.Id, (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))?.Id);
    }
}
