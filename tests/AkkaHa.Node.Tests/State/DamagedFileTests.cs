using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Credentials;
using AkkaHa.TestSupport;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

/// <summary>Damages the files beside the journal at random places. Their readers must return nothing wrong.</summary>
[Collection("SQLite connections")]
public sealed class DamagedFileTests : IDisposable
{
    private const int Rounds = 40;

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-damaged").FullName;
    private readonly Boot _boot = new(new("pve1"), new("boot"));
    private readonly Random _chance = new(7);

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void A_damaged_copy_of_the_lease_does_not_extend_it()
    {
        var (boot, until) = (new BootId("boot"), TimeSpan.FromSeconds(1234));
        var lease = new LeaseFile(At("run"), new LeaseCopy(_folder, TimeProvider.System));
        new LeaseFile(At("run")).Write(boot, until);

        Damage(
            "lease",
            () => new LeaseFile(_folder).Write(boot, until),
            () => Assert.Equal(until, lease.Read(boot).Until));
    }

    [Fact]
    public void A_damaged_list_of_the_start_guard_is_neither_current_nor_read()
    {
        var files = new GuardFiles(_folder, At("run"));
        GuardEntry[] list = [new(ResourceId.Vm(100), Guid.NewGuid(), ["/vm/100.raw"])];

        Damage("guarded-guests", () => files.WriteList(list), () =>
        {
            Assert.False(files.IsListCurrent);
            Assert.Throws<FormatException>(files.ReadList);
        });
        Damage(
            "guarded-storages",
            () => files.WriteSharedDirectories(["/vm"]),
            () => Assert.Equal(["/"], files.SharedDirectories));
    }

    [Fact]
    public void Damaged_fingerprints_are_not_recalled()
    {
        var file = new TraitFile(_folder);
        GuestTraits[] guests = [new(ResourceId.Vm(100), Guid.NewGuid(), ["/vm/100.raw"])];

        Damage("known-guests.json", () => file.Write(guests), () => Assert.Throws<IOException>(file.Read));
    }

    [Fact]
    public void A_damaged_permit_or_hold_counts_as_none()
    {
        var terms = new FreezeTerms(1, NeedsStorage: true, TimeSpan.FromSeconds(14), [Guid.NewGuid()]);
        var permit = new FreezePermit(new(_boot, 1), Guid.NewGuid(), new(2, 3), terms, 1, [ResourceId.Vm(100)]);
        var saved = new SavedFreeze(new FreezeState(terms).Accept(permit), TimeSpan.FromMinutes(1), ["/vm"]);
        var held = new GuestHold(HoldPhase.Holding, TimeSpan.FromHours(1), TimeSpan.FromHours(25), 2, permit.Guests);
        var (freeze, hold) = (new FreezeFile(_folder), new HoldFile(_folder));

        Damage("freeze", () => freeze.Save(saved), () => Assert.Null(freeze.Load()));
        Damage("hold", () => new HoldFile(_folder).Write(held), () => Assert.Null(hold.Read()));
    }

    [Fact]
    public void A_damaged_owner_record_is_refused_unless_its_content_is_intact()
    {
        var record = new OwnershipRecord(new(new(3, _boot.Node, 77), 1234), _boot, DateTimeOffset.UnixEpoch)
        {
            Guest = ResourceId.Vm(100),
            Disk = "/vm/a,b ü.raw",
            Cluster = Guid.NewGuid(),
        };
        Assert.Equal(record, OwnershipRecord.Parse(record.ToText()));

        Damage("owner", () => File.WriteAllText(At("owner"), record.ToText()), () =>
        {
            var read = record;
            var failure = Record.Exception(() => read = OwnershipRecord.Parse(File.ReadAllText(At("owner"))));
            Assert.True(failure is null or FormatException, $"{failure}");
            Assert.Equal(record, read);
        });
    }

    [Fact]
    public void Damaged_credentials_count_as_unknown()
    {
        var file = new CredentialFile(_folder, _ => { });

        Damage(
            "credentials",
            () => file.Write(CredentialBook.Empty with { ChangedIndex = 1234567 }),
            () => Assert.Equal(0, file.Read().ChangedIndex));
    }

    [Fact]
    public void A_damaged_hint_counts_as_missing() => Damage(
        "addresses",
        () => HintFile.WriteAsync(At("addresses"), "10.0.0.2 pve2\n").Wait(),
        () => Assert.Empty(HintFile.Read(At("addresses"))));

    [Fact]
    public async Task A_file_that_an_earlier_release_has_written_is_read_and_a_damaged_one_is_reported_once()
    {
        await File.WriteAllTextAsync(At("old"), "text");
        await HintFile.WriteAsync(At("new"), "text");
        Assert.Equal(("text", "text"), (HintFile.Read(At("old")), HintFile.Read(At("new"))));
        Assert.Empty(DamagedFiles.Find(_folder));

        await File.WriteAllTextAsync(At("new"), "test");

        Assert.Equal([At("new")], DamagedFiles.Find(_folder));
        Assert.Empty(DamagedFiles.Find(_folder));
    }

    [Fact]
    public async Task A_damaged_event_store_returns_no_wrong_event_and_works_again()
    {
        var file = At("events.db");
        List<StoredEvent> events = [.. Enumerable.Range(1, 200).Select(Event)];
        List<StoredEvent> copies = [.. events.Take(50).Select(e => e with { Origin = new("pve2") })];
        var store = new SqliteEventStore(file, 1000, TimeProvider.System);
        await store.AppendAsync(events);
        await store.AppendCopiesAsync(copies, 1000);
        SqliteConnection.ClearAllPools();
        var (intact, salvaged) = (await File.ReadAllBytesAsync(file), 0);

        for (var round = 0; round < Rounds; round++)
        {
            SqliteConnection.ClearAllPools();
            await File.WriteAllBytesAsync(file, intact);
            var (damage, isReported) = (RandomDamage.Inflict(file, _chance), false);
            store = new SqliteEventStore(file, 1000, TimeProvider.System) { OnDamage = _ => isReported = true };

            List<StoredEvent> read = [.. await store.NewestAsync(1000), .. await store.CopiesAsync()];
            await store.AppendAsync([Event(500)]);

            Assert.True(read.TrueForAll(e => events.Contains(e) || copies.Contains(e)), $"{damage}: a wrong event");
            Assert.True(isReported || read.Count == events.Count + copies.Count, $"{damage}: an unreported loss");
            Assert.Equal([Event(500)], await store.NewestAsync(1));
            salvaged += isReported ? read.Count : 0;
        }

        Assert.NotEqual(0, salvaged);
    }

    private static StoredEvent Event(int number) =>
        new(number, DateTimeOffset.UnixEpoch.AddDays(number), "started", $"vm:{number}", "It runs.", Epoch.None, "");

    private void Damage(string name, Action write, Action check)
    {
        for (var round = 0; round < Rounds; round++)
        {
            write();
            RandomDamage.Inflict(At(name), _chance);
            check();
        }
    }

    private string At(string name) => Path.Combine(_folder, name);
}
