using Xunit.Abstractions;

namespace AkkaHa.Devices.Tests.Storage.Contract;

/// <summary>What AkkaHa needs of every storage. Each host has its own mount or client of a real server.</summary>
public abstract class StorageContract(string kind, StorageLab lab, ITestOutputHelper output)
    : IClassFixture<StorageLab>, IAsyncLifetime
{
    /// <summary>After this long, a start that waits for an image lock counts as failed.</summary>
    private static readonly TimeSpan LockWait = TimeSpan.FromMinutes(3);

    /// <summary>Whether the manual says that a dead client's image lock or leases delay a failover.</summary>
    protected virtual bool WaitsForDeadClient => false;

    protected StorageLab Lab => lab;

    public Task InitializeAsync() => lab.StartAsync(kind);

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Each_host_finds_it_available_and_leaves_no_record_of_the_check()
    {
        await Do(1, "shell rm -f /mnt/vm/.akkaha/check-*");

        Assert.Equal(["ok", "ok"], await OnBoth("probe"));

        await Real.EventuallyAsync(
            () => lab.AskAsync(1, "shell ! find /mnt/vm -name 'check-*' | grep . >&2"),
            answer => answer == "ok",
            "the removal");
    }

    [Fact]
    public async Task Hosts_see_each_others_heartbeats_at_once_and_overwrite_none()
    {
        await Do(1, "probe", "beat 1");
        for (var beat = 2; beat <= 10; beat++)
        {
            Assert.Equal(["ok", "ok"], await OnBoth($"beat {beat}"));

            Assert.All(await OnBoth("beats"), slots => Assert.StartsWith($"0 {beat} {beat}", slots));
        }
    }

    [Fact]
    public async Task Hosts_see_each_others_marks_advance_and_identify_a_disk_alike()
    {
        await Do(1, "probe", "create 100");
        await Do(2, "probe");
        // The first host now remembers that the other's file is missing.
        Assert.Equal("1", await lab.AskAsync(1, "mark 1"));
        for (var count = 2; count <= 3; count++)
        {
            await OnBoth($"mark {count}");

            await Real.EventuallyAsync(
                () => OnBoth("marks"), seen => seen.All(marks => marks == $"{count} {count}"), "the other's mark");
        }

        var fingerprints = Assert.Single((await OnBoth("fingerprints 100")).Distinct());
        Assert.Matches(kind is "lvm" or "lun" ? @"^Device naa\.\w+" : @"^\.$", fingerprints);
    }

    [Fact]
    public async Task Of_two_hosts_that_race_for_a_record_neither_loses_an_update()
    {
        var written = await OnBoth("count race 25");

        Assert.All(written, values => Assert.Matches("^[0-9 ]+$", values));
        Assert.Equal(Enumerable.Range(1, 50), string.Join(' ', written).Split(' ').Select(int.Parse).Order());
    }

    [Fact]
    public async Task A_record_that_another_host_has_just_written_is_read_and_refuses_an_older_start()
    {
        await Do(1, "create 100");
        Assert.Equal("nobody", await lab.AskAsync(2, "owner 100"));
        for (var index = 10; index < 30; index += 2)
        {
            // Each writes twice in turn, so the reader has cached both its own record and one that it has read.
            var (writer, reader) = index % 8 < 4 ? (1, 2) : (2, 1);

            await Do(writer, $"take 100 {index}");

            Assert.StartsWith("Newer", await lab.AskAsync(reader, $"take 100 {index - 1}"));
            await Do(writer, $"take 100 {index + 1}");
            Assert.Equal($"pve{writer} {index + 1}", await lab.AskAsync(reader, "owner 100"));
        }
    }

    [Fact]
    public async Task A_full_storage_stays_available_and_lets_another_host_take_a_guest()
    {
        await Do(1, "create 101", "take 101 1", "probe", "beat 1");
        await Do(2, "probe", "beat 1");
        await FillAsync();
        try
        {
            await Do(2, "probe", "take 101 2000000", "beat 2");

            Assert.Equal("pve2 2000000", await lab.AskAsync(1, "owner 101"));
            Assert.StartsWith("Newer", await lab.AskAsync(1, "take 101 1"));
        }
        finally
        {
            await FreeAsync();
            await AwaitFreeSpaceAsync();
        }
    }

    [Fact]
    public async Task A_dead_host_leaves_nothing_that_keeps_its_guest_from_starting_elsewhere()
    {
        await lab.BootAsync(3);
        await Do(1, "create 102", "probe", "beat 1");
        await Do(2, "probe", "beat 1");
        await Do(3, "take 102 1", "write 102", "probe", "beat 1");

        await CutPowerAsync(3);

        var cut = Real.Time.GetTimestamp();
        await Task.WhenAll(RecoverAsync(1, "take 102 2", "write 102"), RecoverAsync(2, "beat 2", "probe"));

        async Task RecoverAsync(int host, params string[] commands)
        {
            foreach (var command in commands)
            {
                while (await lab.AskAsync(host, command) is var answer && answer != "ok")
                {
                    Assert.True(WaitsForDeadClient && Real.Time.GetElapsedTime(cut) < LockWait, $"{command}: {answer}");
                    await Task.Delay(TimeSpan.FromSeconds(1), Real.Time);
                }

                var seconds = Real.Time.GetElapsedTime(cut).TotalSeconds;
                output.WriteLine($"{kind}: '{command}' succeeded after {seconds:0.0} s");
            }
        }
    }

    /// <summary>Cuts the power, and tells the storage whatever the CRM would.</summary>
    protected virtual Task CutPowerAsync(int host) => lab.CutPowerAsync(host);

    protected virtual async Task FillAsync()
    {
        // The small blocks take what the large ones have left.
        await lab.AskAsync(1, "shell dd if=/dev/zero of=/mnt/vm/filler bs=256k count=256 oflag=sync status=none");
        Assert.Matches(
            "No space left|quota exceeded",
            await lab.AskAsync(1, "shell dd if=/dev/zero of=/mnt/vm/filler2 bs=4k count=4k oflag=sync status=none"));
    }

    protected virtual Task FreeAsync() => Do(1, "shell rm -f /mnt/vm/filler*");

    private async Task AwaitFreeSpaceAsync()
    {
        await Real.EventuallyAsync(
            () => lab.AskAsync(1, "shell dd if=/dev/zero of=/mnt/vm/free bs=1M count=2 conv=fsync && rm /mnt/vm/free"),
            answer => answer == "ok",
            "free space");
    }

    protected async Task Do(int host, params string[] commands)
    {
        foreach (var command in commands)
        {
            var answer = await lab.AskAsync(host, command);
            Assert.True(answer == "ok", $"'{command}' on host {host}: {answer}");
        }
    }

    private Task<string[]> OnBoth(string command) =>
        Task.WhenAll(lab.AskAsync(1, command), lab.AskAsync(2, command));
}
