using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>The real helper, over the stand-in's Perl modules.</summary>
[Requires("qemu-system-x86_64", "python3", "perl")]
public sealed class ProxmoxHelperTests : StandInCluster
{
    [Fact]
    public async Task A_lost_node_has_the_modules_loaded_once_for_all_starts_of_listed_guests()
    {
        new HaLocks(_a.Host).PinManager();
        _folder.Write("a/etc/pve/ha/resources.cfg", "vm: 100\nct: 200\n");
        _a.Platform.Know(Evidence(HostState.Member));
        _a.Platform.Know(Evidence(HostState.Unproven));
        await Until(() => Helpers().Count == 1);

        var started = await Task.WhenAll(_a.Start(), _a.Start(StandInNode.Container));

        Assert.All(started, outcome => Assert.True(outcome.Runs, outcome.Detail));
        Assert.Single(Helpers());

        static FenceEvidence Evidence(HostState state) =>
            new(new Dictionary<NodeName, HostState> { [new("b")] = state }, []);
    }

    [Fact]
    public async Task A_helper_that_has_failed_or_exited_is_replaced_and_the_last_one_ends_with_the_driver()
    {
        _folder.Write("a/perl-broken", "");
        Assert.Contains("Can't locate PVE", (await _a.Start()).Detail, StringComparison.Ordinal);
        File.Delete(_folder["a/perl-broken"]);
        await Boot();
        await WatchedProcess.Open(Helpers()[^1])!.KillAndWaitAsync(StandInNode.Timeout, TimeProvider.System);

        Assert.Equal(StopVerdict.Stopped, (await _a.Driver.StopAsync(_vm, StandInNode.Timeout)).Verdict);

        Assert.Contains(ProxmoxTask.All(_a.Host), task => task is { Type: "qmshutdown", IsOk: true });
        await _a.Driver.DisposeAsync();
        await Until(() => ProcessStat.Read(Helpers()[^1]) is null or { IsDead: true });
    }

    [Fact]
    public async Task A_cancelled_start_leaves_no_process_that_could_finish_it()
    {
        var script = $"#!/bin/sh\necho $$ >{_folder["hook"]}\nexec sleep 120\n";
        HookFile.Write(_folder["a/var/lib/vz/snippets/own"], script, isExecutable: true);
        await _a.Qm("set 100 --hookscript local:snippets/own");
        using var helper = new ProxmoxHelper(_a.Host, _a.Files.RunDirectory, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var start = helper.RunAsync(new(_vm, "start", [], StandInNode.Timeout), stop.Token);
        await Until(() => Numbers("hook").Count == 1 || start.IsCompleted);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
        await Until(() => ProcessStat.Read(Numbers("hook")[0]) is null or { IsDead: true });
        Assert.DoesNotContain(ProxmoxTask.All(_a.Host), task => task.IsRunning);
    }

    [Fact]
    public async Task The_reboot_of_a_listed_VM_is_no_crash_and_leaves_the_start_to_the_manager()
    {
        await Boot();
        _folder.Write("a/etc/pve/ha/resources.cfg", "vm: 100\n");

        await _a.Qm("reboot 100");

        Assert.Equal(GuestExitReason.Stopped, await _a.NextExit());
    }

    [Fact]
    public async Task A_hard_stop_is_a_task_of_Proxmox_and_no_crash()
    {
        await Boot();

        await _a.Driver.PowerOffAsync(_vm, CancellationToken.None);

        Assert.Contains(ProxmoxTask.All(_a.Host), task => task is { Type: "qmstop", IsOk: true });
        Assert.Equal(GuestExitReason.Stopped, await _a.NextExit());
        Assert.Equal(StopVerdict.NotRunning, (await _a.Driver.StopAsync(_vm, TimeSpan.Zero)).Verdict);
    }

    [Theory]
    [InlineData("100", StartVerdict.Waiting)]
    [InlineData("101", StartVerdict.Started)]
    public async Task A_start_waits_only_for_the_cleanup_of_its_own_VM(string vmid, StartVerdict expected)
    {
        using var cleanup = ChildProcess.Start(new("perl", ["-e", "sleep 120", "cleanup", vmid, "0", "0"]));
        const string Cgroup = "a/sys/fs/cgroup/system.slice/qmeventd.service";
        Directory.CreateDirectory(_folder[Cgroup]);
        _folder.Write($"{Cgroup}/cgroup.procs", $"{cleanup.Process.Id}\n");

        var outcome = await _a.Start();
        await cleanup.Process.KillAndWaitAsync(StandInNode.Timeout, TimeProvider.System);

        Assert.Equal(expected, outcome.Verdict);
        Assert.True((await _a.Start()).Runs);
    }

    private List<int> Helpers() => Numbers("a/perl-loads");

    private List<int> Numbers(string file) => File.Exists(_folder[file])
        ? [.. File.ReadAllLines(_folder[file]).Select(line => int.Parse(line, CultureInfo.InvariantCulture))]
        : [];
}
