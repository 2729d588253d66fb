using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

public sealed class KnownRecordsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly KnownRecords _records;

    public KnownRecordsTests()
    {
        Directory.CreateDirectory(_folder["run"]);
        Directory.CreateDirectory(_folder["boot"]);
        _records = new KnownRecords(_folder["run"], _folder["boot"]);
        _records.Mark();
        File.WriteAllText(_folder["run/vm-101.guest.json"], "{}");
        _records.Scan();
        Directory.Delete(_folder["run"], recursive: true);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_record_missing_from_an_intact_directory_means_that_the_guest_has_exited() => Assert.False(_records.MayAnyBeAlive());

    [Fact]
    public void A_recreated_directory_is_inconclusive_until_it_is_marked_complete()
    {
        Directory.Delete(_folder["boot"], recursive: true);
        Directory.CreateDirectory(_folder["boot"]);
        Assert.True(_records.MayAnyBeAlive());

        _records.Mark();
        Assert.False(_records.MayAnyBeAlive());
    }
}
