using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "Quick")]
public sealed class RecordCheckTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private StorageDefinition Share => new("share", StorageType.Dir, _folder.Path, true);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_storage_that_answers_and_cannot_keep_records_is_reported_until_it_can()
    {
        var probe = Probe(Share);
        BreakRecords();

        var broken = await probe.ProbeAsync(Real.Patience);
        File.Delete(_folder[".akkaha/drafts"]);
        var repaired = await probe.ProbeAsync(Real.Patience);

        Assert.True(broken.Succeeded, broken.Error);
        Assert.Contains("owner records do not work on share", broken.RecordProblem);
        Assert.Equal((true, null), (repaired.Succeeded, repaired.RecordProblem));
        Assert.Equal([_folder[".akkaha/probe-pve1"]], Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_check_that_has_passed_is_repeated_only_after_an_outage()
    {
        var probe = Probe(Share);
        await probe.ProbeAsync(Real.Patience);
        Directory.Delete(_folder[".akkaha"], recursive: true);
        BreakRecords();
        Assert.Null((await probe.ProbeAsync(Real.Patience)).RecordProblem);

        File.Delete(_folder[".akkaha/probe-pve1"]);
        Directory.CreateDirectory(_folder[".akkaha/probe-pve1"]);
        Assert.False((await probe.ProbeAsync(Real.Patience)).Succeeded);
        Directory.Delete(_folder[".akkaha/probe-pve1"]);

        Assert.NotNull((await probe.ProbeAsync(Real.Patience)).RecordProblem);
    }

    [Fact]
    public async Task A_block_storage_is_checked_where_its_records_are()
    {
        var devices = Directory.CreateDirectory(_folder["vg"]).FullName;
        var volumes = new StorageDefinition("san", StorageType.Lvm, devices, true);
        BreakRecords();

        var withRecords = await Probe(volumes with { RecordsIn = "share" }).ProbeAsync(Real.Patience);
        var without = await Probe(volumes).ProbeAsync(Real.Patience);

        Assert.Contains("owner records do not work on share", withRecords.RecordProblem);
        Assert.Equal((true, null), (without.Succeeded, without.RecordProblem));
    }

    private IStorageProbe Probe(StorageDefinition storage) =>
        StorageProbe.For(storage, [Share], Real.Pve1, Real.Tools, Real.Time);

    private void BreakRecords()
    {
        Directory.CreateDirectory(_folder[".akkaha"]);
        _folder.Write(".akkaha/drafts", "a file where the directory belongs");
    }
}
