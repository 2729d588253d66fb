using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.Marks;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "Quick")]
public sealed class MarkStoreTests : IDisposable
{
    private static readonly NodeName Node = new("pve1");

    private readonly TempFolder _folder = new();
    private MarkLedger _ledger = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_series_does_not_go_on_where_its_last_write_is_missing()
    {
        Directory.CreateDirectory(_folder[".akkaha"]);
        var first = await WriteAsync();
        var file = Directory.GetFiles(_folder.Path, Node.Value, SearchOption.AllDirectories).Single();
        var old = await File.ReadAllBytesAsync(file);
        Assert.Equal(first with { Count = 2 }, await WriteAsync());

        await File.WriteAllBytesAsync(file, old);

        Assert.True((await WriteAsync()).Series.Number > first.Series.Number);
    }

    [Fact]
    public async Task Two_storages_in_one_directory_do_not_overwrite_each_others_marks()
    {
        Directory.CreateDirectory(_folder[".akkaha"]);
        var first = await WriteAsync();

        await AccessAsync("../other", new MarkLedger());

        Assert.Equal(first with { Count = 2 }, await WriteAsync());
        Assert.Equal(2, Directory.GetDirectories(_folder[".akkaha"]).Length);
    }

    [Fact]
    public async Task An_empty_mount_point_gets_no_marks()
    {
        await Assert.ThrowsAsync<IOException>(WriteAsync);

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public async Task A_series_that_was_dropped_is_as_current_as_the_oldest_one_kept()
    {
        Directory.CreateDirectory(_folder[".akkaha"]);
        var first = await WriteAsync();
        for (var daemon = 0; daemon < MarkView.KeptSeries; daemon++)
        {
            _ledger = new();
            await WriteAsync();
        }

        var view = _ledger.View("vms");
        Assert.DoesNotContain(view.All, each => each.Series == first.Series);
        Assert.Equal(MarkAge.Current, view.AgeOf(first.Series));
    }

    [Fact]
    public void Damaged_blocks_and_saved_marks_are_read_without_an_exception()
    {
        var (text, series) = ("", new MarkSeries(Node, 7));
        new SavedMarks("", written => Task.FromResult(text = written), () => TimeSpan.Zero)
            .Save(MarkMemory.Empty.With("vms", ledger => ledger.Heard([new(series, 9)], series)));
        Assert.Equal([series], Load(text).Of("vms").Missed);
        Assert.Empty(Load("""{"Cluster":"00000000-0000-0000-0000-000000000000","Marks":[null]}""").Ledgers);

        var (random, body) = (new Random(1), new byte[200]);
        for (var round = 0; round < 500; round++)
        {
            random.NextBytes(body);
            var block = HeartbeatFormat.Block(writer => writer.Write(body));
            Assert.InRange(MarkStore.Parse(block, Node)!.Count, 0, MarkView.KeptSeries);
            block[random.Next(block.Length)] ^= 1;
            Assert.Null(MarkStore.Parse(block, Node));
            var damaged = text.ToCharArray();
            damaged[random.Next(damaged.Length)] = (char)random.Next(128);
            Assert.InRange(Load(new string(damaged)).Ledgers.Count, 0, 1);
        }

        static MarkMemory Load(string text) => new SavedMarks(text, _ => Task.CompletedTask, () => default).Memory;
    }

    private async Task<Mark> WriteAsync()
    {
        var reading = await AccessAsync("vms", _ledger);
        _ledger = _ledger.After(reading);
        return reading.Written!;
    }

    private Task<MarkReading> AccessAsync(string storage, MarkLedger ledger) =>
        new MarkStore(_folder["memory"], Real.Time).AccessAsync(
            new StorageDefinition(storage, StorageType.Dir, _folder.Path, true),
            new MarkAccess(Guid.Empty, Node, [Node], own => ledger.Advance(own, Node, DateTimeOffset.UnixEpoch)));
}
