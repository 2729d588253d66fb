using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Devices.Tests.Watchdog;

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
    public void A_record_that_is_gone_from_a_folder_that_stands_is_a_guest_that_has_ended() => Assert.False(_records.MayAnyBeAlive());

    [Fact]
    public void A_folder_that_a_new_daemon_has_made_anew_says_nothing_until_it_is_known_to_be_complete()
    {
        Directory.Delete(_folder["boot"], recursive: true);
        Directory.CreateDirectory(_folder["boot"]);
        Assert.True(_records.MayAnyBeAlive());

        _records.Mark();
        Assert.False(_records.MayAnyBeAlive());
    }
}
