using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Linux.Host;

/// <summary>What a node writes at rest, on a disk of its own with ext4.</summary>
[Requires("root", "losetup", "mkfs.ext4")]
public sealed class WriteProbeTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private string _device = "";

    private string Mounted => _folder["mounted"];

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Mounted);
        var image = _folder["image"];
        await Real.RunAsync(
            "mkfs.ext4", "-q", "-N", "64", "-E", "lazy_itable_init=0,lazy_journal_init=0", image, "64M");
        await Real.RunAsync("mount", "-o", "loop,errors=remount-ro", image, Mounted);
        _device = Path.GetFileName((await Real.RunAsync("findmnt", "-no", "SOURCE", Mounted)).Output.Trim());
    }

    public async Task DisposeAsync()
    {
        await Real.RunAsync("umount", "--lazy", Mounted);
        _folder.Dispose();
    }

    [Fact]
    public async Task A_sound_disk_is_not_written()
    {
        var before = await SectorsWrittenAsync();

        Assert.Null(WriteProbe.Failure(Mounted));

        Assert.Equal(before, await SectorsWrittenAsync());
    }

    [Theory]
    [InlineData("cat /dev/zero >$0/large; sync -f $0; dd if=/dev/zero of=$0/rest bs=512")]
    [InlineData("cd $0; touch $(seq 100)")]
    [InlineData("mount -o remount,ro $0")]
    [InlineData("echo test >/sys/fs/ext4/$1/trigger_fs_error")]
    public async Task A_full_or_failed_disk_is_found(string damage)
    {
        await Real.RunAsync("sh", "-c", $"{damage}; true", Mounted, _device);

        Assert.StartsWith($"{Mounted} cannot be written", WriteProbe.Failure(Mounted));
    }

    [Fact]
    public async Task Overwriting_a_hint_costs_less_than_replacing_it()
    {
        var file = $"{Mounted}/hint";
        await HintFile.OverwriteAsync(file, "a long text");
        var began = await SectorsWrittenAsync();
        await HintFile.WriteAsync(file, "another one");
        var replaced = await SectorsWrittenAsync();
        await HintFile.OverwriteAsync(file, "a third one");

        Assert.InRange(await SectorsWrittenAsync() - replaced, 1, (replaced - began) / 2);
        await HintFile.OverwriteAsync(file, "short");
        Assert.Equal("short", HintFile.Read(file));
    }

    private async Task<long> SectorsWrittenAsync()
    {
        await Real.RunAsync("sync", "--file-system", Mounted);
        var counts = await File.ReadAllTextAsync($"/sys/block/{_device}/stat");
        return long.Parse(counts.Split(' ', StringSplitOptions.RemoveEmptyEntries)[6], null);
    }
}
