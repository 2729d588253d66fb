using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;

namespace AkkaHa.Devices.Tests.Fencing;

[Requires("ipmi_sim", "ipmitool")]
public sealed class EventLogTests : IAsyncLifetime
{
    private const string Panic = "0x20 0x46 0x6f 0xa1";
    private const string OrderlyShutdown = "0x20 0x46 0x6f 0x03";
    private const string FanFailure = "0x04 0x30 0x01 0x51";

    private LabPower _lab = null!;
    private EventLogReader _reader = null!;

    public async Task InitializeAsync()
    {
        _lab = await LabPower.StartAsync();
        var settings = new IpmiSettings("bmc", "127.0.0.1", "admin", _lab.Bmc.PasswordFile) { Port = _lab.Bmc.Port };
        IFenceDevice device = new IpmiDevice(settings, Real.Tools, Real.Time);
        _reader = new(Real.Pve1, device.Name, device.EventLog!);
    }

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [Fact]
    public async Task Only_a_panic_after_the_mark_counts()
    {
        var empty = await _reader.MarkAsync();
        Assert.False(await _reader.ShowsPanicAfterAsync(empty));
        await AddAsync(Panic);
        Assert.True(await _reader.ShowsPanicAfterAsync(empty));

        var mark = await _reader.MarkAsync();
        await AddAsync(OrderlyShutdown, FanFailure);
        Assert.False(await _reader.ShowsPanicAfterAsync(mark));

        await AddAsync(Panic, FanFailure);
        Assert.True(await _reader.ShowsPanicAfterAsync(mark));
    }

    [Fact]
    public async Task An_older_panic_does_not_count_after_the_marked_record_was_deleted()
    {
        await AddAsync(Panic, FanFailure);
        var mark = await _reader.MarkAsync();

        await IpmitoolAsync($"sel delete {mark.RecordId}");

        Assert.False(await _reader.ShowsPanicAfterAsync(mark));
    }

    [Fact]
    public async Task Each_record_takes_free_space()
    {
        var before = await _reader.Log.FreeRecordsAsync(Real.Pve1);

        await AddAsync(FanFailure);

        Assert.Equal(before - 1, await _reader.Log.FreeRecordsAsync(Real.Pve1));
    }

    private async Task AddAsync(params string[] events)
    {
        foreach (var each in events)
            await IpmitoolAsync($"raw 0x0a 0x44 0 0 2 0 0 0 0 0x41 0 4 {each} 0 0");
    }

    private Task IpmitoolAsync(string command) => Real.RunAsync(
        "ipmitool",
        [.. $"-I lanplus -C 3 -H 127.0.0.1 -p {_lab.Bmc.Port} -U admin -f {_lab.Bmc.PasswordFile} {command}".Split(' ')]);
}
