using System.Text;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

// The two ends of a manual migration.
public sealed partial class UnmanagedCopyTests
{
    [Fact]
    public async Task An_incoming_copy_is_identified_by_its_disk_and_is_paused()
    {
        await using var host = Host();
        Start("-uuid", Guid.NewGuid().ToString(), "-incoming", "defer", "-drive", "format=raw,if=ide,file={disk}");

        var waiting = await Real.EventuallyAsync(() => host.ListAsync(), guests => guests is [{ State: RunState.Paused }], "the copy that waits");

        Assert.Equal(Id, waiting[0].Id);
    }

    [Fact]
    public async Task An_incoming_copy_is_paused_before_it_opens_its_disk()
    {
        await using var host = Host();
        Start("-uuid", Uuid.ToString(), "-incoming", "defer", "-chardev", "socket,id=console,path={folder}/console,server=on,wait=on", "-drive", "format=raw,if=ide,file={disk}");
        await Real.EventuallyAsync(() => File.Exists(_folder["console"]), isThere => isThere, "the socket that it waits at");

        Assert.Equal(RunState.Paused, Assert.Single(await host.ListAsync()).State);
    }

    [Theory]
    [InlineData]
    [InlineData("-mem-path", "{folder}")]
    [InlineData("-object", "memory-backend-file,id=m,size=16M,mem-path={folder}/memory,share=on", "-machine", "memory-backend=m")]
    [InlineData("-object", """{"qom-type":"memory-backend-file","id":"m","size":16777216,"mem-path":"{folder}/memory"}""", "-machine", "memory-backend=m")]
    public async Task A_migrated_source_is_paused_and_a_copy_that_writes_a_snapshot_is_running(params string[] memory)
    {
        await using var host = Host();
        Start([.. memory, "-drive", "id=d,format=raw,if=ide,file={disk}", "-monitor", $"unix:{_folder["monitor"]},server=on,wait=off"]);
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        Assert.Equal(RunState.Running, Assert.Single(await host.ListAsync()).State);
        using var monitor = await MonitorAsync();

        await monitor.SendAsync(Encoding.UTF8.GetBytes($"snapshot_blkdev d {_folder["overlay.qcow2"]}\n"));
        await Real.EventuallyAsync(() => Real.FilesWrittenBy(_byHand[0].Process.Id).Contains(_folder["d.raw"]), isWritten => !isWritten, "the snapshot");
        Assert.Equal(RunState.Running, Assert.Single(await host.ListAsync()).State);

        await monitor.SendAsync(Encoding.UTF8.GetBytes("migrate \"exec:cat >/dev/null\"\n"));
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests[0].State == RunState.Paused, "the source that stands still");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_killed_copy_has_departed_only_if_it_had_migrated_its_guest(bool isSent)
    {
        await using var host = Host();
        Start("-drive", "format=raw,if=ide,file={disk}", "-monitor", $"unix:{_folder["monitor"]},server=on,wait=off");
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        Assert.Single(await host.ListAsync());
        if (isSent)
        {
            using var monitor = await MonitorAsync();
            await monitor.SendAsync(Encoding.UTF8.GetBytes("migrate \"exec:cat >/dev/null\"\n"));
            await Real.EventuallyAsync(() => Real.FilesWrittenBy(_byHand[0].Process.Id).Contains(_folder["d.raw"]), isWritten => !isWritten, "the end of the migration");
        }

        var killed = await host.KillAsync(Id);

        Assert.Equal((isSent, isSent), (killed.WasLeaving, host.MovedByHand.Contains(Id)));
    }
}
