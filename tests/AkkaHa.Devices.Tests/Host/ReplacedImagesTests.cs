using System.Diagnostics;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Host;

/// <summary>A real QEMU has an overlay, its backing file and an ISO open. Its definition lists one more disk.</summary>
[Requires("qemu-system-x86_64", "qemu-img")]
public sealed class ReplacedImagesTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(7113);

    private readonly TempFolder _folder = new();
    private Process? _process;

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("true", null)]
    [InlineData("rm disk", "disk")]
    [InlineData("cp disk new && mv new disk", "disk")]
    [InlineData("mv disk old", "disk")]
    [InlineData("mv disk old && cp old disk", "disk")]
    [InlineData("cp base new && mv new base", "base")]
    [InlineData("rm base", "base")]
    [InlineData("ln disk link && rm disk && mv link disk", null)]
    [InlineData("cp iso new && mv new iso", null)]
    [InlineData("rm unplugged", null)]
    public async Task A_new_daemon_finds_the_file_that_a_script_has_taken_away(string script, string? name)
    {
        var qemu = await StartQemuAsync();
        var before = name is null ? null : await File.ReadAllBytesAsync(_folder[name]);

        await RunAsync(script);

        var found = await Watch(qemu).CheckAsync(Id);
        Assert.Equal(name is null ? null : _folder[name], found?.Path);
        Assert.Equal(before, found is null ? null : await File.ReadAllBytesAsync(found.File.Link));
    }

    [Fact]
    public async Task The_finding_ends_when_the_file_is_back_or_defined_or_the_guest_is_gone()
    {
        var images = Watch(await StartQemuAsync());
        await RunAsync("mv disk old");
        await images.CheckAllAsync();
        Assert.Equal(Id, Assert.Single(images.Found).Guest);

        images.NextDisks = _ => [_folder["old"]];
        Assert.Null(await images.CheckAsync(Id));
        images.NextDisks = _ => [];
        await RunAsync("mv old disk");
        Assert.Null(await images.CheckAsync(Id));

        await RunAsync("rm disk");
        Assert.NotNull(await images.CheckAsync(Id));
        images.Note([], [], []);
        Assert.Empty(images.Found);
    }

    [Fact]
    public async Task A_snapshot_that_is_not_replicated_yet_replaces_nothing()
    {
        var qemu = await StartQemuAsync();

        await MonitorAsync("""{"execute":"qmp_capabilities"}""");
        await MonitorAsync(
            """{"execute":"blockdev-snapshot-sync","arguments":{"device":"virtio1","snapshot-file":"top"}}""");

        Assert.Contains(_folder["top"], Real.FilesWrittenBy(qemu));
        Assert.Null(await Watch(qemu).CheckAsync(Id));
    }

    [Fact]
    public async Task Nor_does_a_block_copy()
    {
        var qemu = await StartQemuAsync();
        var images = Watch(qemu);
        Assert.Null(await images.CheckAsync(Id));

        await MonitorAsync("""{"execute":"qmp_capabilities"}""");
        await MonitorAsync(
            """{"execute":"drive-mirror","arguments":{"device":"virtio1","target":"copy","sync":"full"}}""",
            until: "BLOCK_JOB_READY");
        await MonitorAsync("""{"execute":"block-job-complete","arguments":{"device":"virtio1"}}""");
        await Real.EventuallyAsync(
            () => Real.FilesWrittenBy(qemu).Contains(_folder["disk"]), isOpen => !isOpen, "the pivot");

        Assert.Null(await images.CheckAsync(Id));
    }

    [Fact]
    public async Task A_finding_ends_at_once_when_the_definition_follows_the_file()
    {
        var qemu = await StartQemuAsync();
        var images = Watch(qemu);
        await RunAsync("mv disk moved");
        Assert.NotNull(await images.CheckAsync(Id));

        var moved = new GuestTraits(Id, Guid.Empty, [_folder["moved"]]);
        images.Note([new("vm-7113", Guid.Empty, 0, RunState.Running)], [new GuestCopy(qemu, moved)], [moved]);

        Assert.Empty(images.Found);
    }

    [Fact]
    public async Task A_guest_that_is_no_QEMU_is_found_by_its_deleted_disk()
    {
        await RunAsync("echo > disk");
        await StartAsync("sh", "-c", "exec sleep 600 3<> disk");
        var images = Watch(qemu: null);
        Assert.Null(await images.CheckAsync(Id));

        await RunAsync("cp disk new && mv new disk");

        Assert.Equal(_folder["disk"], (await images.CheckAsync(Id))?.Path);
    }

    private ReplacedImages Watch(int? qemu)
    {
        var guest = new GuestTraits(Id, Guid.Empty, [_folder["disk"], _folder["unplugged"]]);
        var images = new ReplacedImages(Real.Time, new HostDisks(Real.Time));
        RunningGuest[] listed = [new("vm-7113", Guid.Empty, 0, RunState.Running)];
        images.Note(listed, qemu is { } pid ? [new GuestCopy(pid, guest)] : [], [guest]);
        return images;
    }

    private async Task<int> StartQemuAsync()
    {
        await RunAsync("truncate -s 1M base iso unplugged vars && qemu-img create -f qcow2 -F raw -b base disk");
        await StartAsync(
            "qemu-system-x86_64", "-S", "-nodefaults", "-display", "none", "-m", "16", "-cdrom", _folder["iso"],
            "-drive", $"file={_folder["vars"]},format=raw,if=virtio", "-drive", $"file={_folder["disk"]},if=virtio",
            "-qmp", "stdio");

        // The monitor greets once all drives are open.
        await _process!.StandardOutput.ReadLineAsync().WaitAsync(Real.Patience);
        return _process.Id;
    }

    private Task<bool> StartAsync(string program, params string[] arguments)
    {
        var process = _process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        return Real.EventuallyAsync(
            () => Real.FilesWrittenBy(process.Id).Contains(_folder["disk"]), isOpen => isOpen, "the open disk");
    }

    private async Task MonitorAsync(string command, string until = "\"return\"")
    {
        await _process!.StandardInput.WriteLineAsync(command);
        string? line;
        do
        {
            line = await _process.StandardOutput.ReadLineAsync().WaitAsync(Real.Patience);
            Assert.DoesNotContain("\"error\"", line, StringComparison.Ordinal);
        }
        while (!line!.Contains(until, StringComparison.Ordinal));
    }

    private async Task RunAsync(string script) => await Real.RunAsync("sh", "-ec", $"cd '{_folder.Path}'; {script}");
}
