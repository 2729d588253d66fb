using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Commands;

/// <content>The processes that a start or a stop leaves behind.</content>
public sealed partial class CommandHypervisorTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_start_that_outlives_its_daemon_is_found_and_killed_and_starts_no_guest_later(bool hasOtherSettings)
    {
        _folder.Write("slow", "");
        var interrupted = StartAsync();
        await Real.EventuallyAsync(Starts, starts => starts > 0, "the command of the start");
        await using var later = Make(new ExecCommands(hasOtherSettings ? ["/usr/bin/env", "ROOM=2", _folder["guest"]] : [_folder["guest"]]));

        Assert.Equal(RunState.Prelaunch, Assert.Single(await later.ListAsync()).State);
        Assert.True((await later.KillAsync(Id)).IsGone);

        Assert.Equal(0, Starts());
        Assert.Empty(await later.ListAsync());
        Assert.False(File.Exists(_folder["vm-101.pid"]));
        Assert.False((await interrupted).Runs);

        int Starts() => ProcessStat.ReadAll().Count(p => !p.IsDead && Arguments(p.Id).EndsWith($"{_folder["guest"]}\0start\0vm-101\0", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leftover_script_is_killed_when_its_guest_crashes_unless_a_server_runs_it(bool isServed)
    {
        const string Server = "perl -MIO::Socket::UNIX -e '$socket = IO::Socket::UNIX->new(Local => shift, Listen => 1) or die; system @ARGV' \"$here/socket\"";
        _folder.Write("launcher", $"""setsid {(isServed ? Server : "")} sh -c 'echo $$ >"$0.new"; mv "$0.new" "$0"; while sleep 1; do :; done' "$here/loop.pid" </dev/null >/dev/null 2>&1 &""");
        await StartAsync();
        await Real.EventuallyAsync(() => File.Exists(_folder["loop.pid"]), isThere => isThere, "the loop");
        var loop = WatchedProcess.Open(int.Parse(File.ReadAllText(_folder["loop.pid"])))!;

        WatchedProcess.Open(int.Parse(File.ReadAllText(_folder["vm-101.pid"])))!.Kill();

        Assert.Equal(GuestExitReason.Crashed, (await NextExit()).Reason);
        Assert.Equal(isServed, !loop.HasExited && loop.Kill());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Processes_that_a_start_delegated_to_are_killed_with_it_and_start_no_guest_later(bool isEndedByLaterDaemon)
    {
        _folder.Write("served", "");
        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        var starting = _hypervisor.ContinueAsync(Id);
        var server = int.Parse(await Real.EventuallyAsync(() => File.Exists(_folder["vm-101.server"]) ? File.ReadAllText(_folder["vm-101.server"]) : "", pid => pid.EndsWith('\n'), "who does the start's work"));
        await using var later = Make(new ExecCommands([_folder["guest"]]));

        Assert.True((await (isEndedByLaterDaemon ? later : _hypervisor).KillAsync(Id)).IsGone);

        Assert.DoesNotContain(ProcessStat.ReadAll(), process => process.Id == server && !process.IsDead);
        Assert.False((await starting).Runs);
    }

    [Theory]
    [InlineData("exit 1", null)]
    [InlineData("exit 0", null)]
    [InlineData("sleep 100", false)]
    [InlineData("sleep 100", true)]
    [InlineData("exec env -i /bin/sleep 100", true)]
    public async Task A_launcher_that_lost_every_mark_through_su_is_killed_when_the_start_fails_or_is_cancelled(
        string then, bool? isEndedByLaterDaemon)
    {
        _folder.Write("orphan", then);
        var starting = StartAsync();
        var launcher = int.Parse(await Real.EventuallyAsync(() => File.Exists(_folder["vm-101.server"]) ? File.ReadAllText(_folder["vm-101.server"]) : "", pid => pid.EndsWith('\n'), "the launcher"));
        await using var later = Make(new ExecCommands([_folder["guest"]]));

        Assert.True(isEndedByLaterDaemon is { } isLater ? (await (isLater ? later : _hypervisor).KillAsync(Id)).IsGone : await starting is { Runs: false, Guest: null });

        Assert.DoesNotContain(ProcessStat.ReadAll(), process => process.Id == launcher && !process.IsDead);
        Assert.False((await starting).Runs);
    }

    [Theory]
    [InlineData("/nowhere/other.raw", "/nowhere/other.raw", true)]
    [InlineData("/nowhere/d.raw2", "/nowhere/d.raw2", true)]
    [InlineData("/nowhere/nobodys.raw", "/nowhere/other.raw", false)]
    public async Task A_cancelled_start_spares_its_server_only_if_another_guest_runs_there(string served, string diskOfOther, bool isSpared)
    {
        await PrepareServerAsync(served, diskOfOther, then: "sleep 100");
        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        using var callBack = new CancellationTokenSource();
        var starting = _hypervisor.ContinueAsync(Id, callBack.Token);
        var processes = await ServerAndGuestsAsync(served);

        await callBack.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
        Assert.Equal([isSpared, false, isSpared], processes.ConvertAll(KillIfAlive));
    }

    [Fact]
    public async Task A_slow_kill_spares_another_guest_in_the_server_that_the_start_launched()
    {
        await PrepareServerAsync("/nowhere/other.raw", "/nowhere/other.raw", then: "true");
        await StartAsync();
        var processes = await ServerAndGuestsAsync("/nowhere/other.raw");
        _folder.Write("slow-kill", "");

        Assert.True((await _hypervisor.KillAsync(Id)).IsGone);

        Assert.Equal([true, false, true], processes.ConvertAll(KillIfAlive));
    }

    private static bool KillIfAlive(int process) => ProcessStat.Read(process) is { IsDead: false } && WatchedProcess.Open(process)!.Kill();

    // The next start launches a server. The server runs one process for this guest's disk and one for another disk, and
    // records all three PIDs.
    private async Task PrepareServerAsync(string served, string diskOfOther, string then)
    {
        _folder.Write("server", """
            use IO::Socket::UNIX; $folder = shift; $socket = IO::Socket::UNIX->new(Local => "$folder/socket", Listen => 1) or die;
            open $disks, "$folder/disks"; @guests = map { chomp; fork || exec $^X, '-e', 'sleep 100', $_ } <$disks>;
            open $told, '>', "$folder/pids"; print $told "$$ @guests\n"; close $told; sleep 100;
            """);
        _folder.Write("disks", $"/nowhere/d.raw\n{served}\n");
        _folder.Write("launcher", $"""setsid perl "$here/server" "$here" </dev/null >/dev/null 2>&1 & {then}""");
        await _hypervisor.SpawnPausedAsync(new VmDefinition(ResourceId.Vm(102), Guid.NewGuid(), [new VmDisk(diskOfOther)]), Real.Token(4));
    }

    private async Task<List<int>> ServerAndGuestsAsync(string served)
    {
        var told = await Real.EventuallyAsync(() => File.Exists(_folder["pids"]) ? File.ReadAllText(_folder["pids"]) : "", pids => pids.EndsWith('\n'), "the server's processes");
        var processes = told.Split(' ').Select(int.Parse).ToList();
        await Real.EventuallyAsync(() => Arguments(processes[2]), arguments => arguments.Contains(served, StringComparison.Ordinal), "the other guest");
        return processes;
    }

    [Fact]
    public async Task A_guest_that_comes_up_after_its_start_was_given_up_is_killed_and_not_shut_down()
    {
        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        await Real.RunAsync(_folder["guest"], "start", "vm-101");

        Assert.Equal(StopVerdict.Killed, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);

        Assert.False(File.Exists(_folder["was-shut-down"]));
    }

    [Fact]
    public async Task A_scan_for_manual_starts_does_not_cancel_a_start_before_its_command_runs()
    {
        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

        Assert.Null(await _hypervisor.SearchAsync(Definition, isPlaced: false));

        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);
    }

    [Fact]
    public async Task The_keeper_of_a_start_ends_with_the_guest()
    {
        await StartAsync();
        var keeper = ProcessStat.Read(int.Parse(File.ReadAllText(_folder["vm-101.pid"])))!.ParentId;
        Assert.Contains("akkaha-keeper", Arguments(keeper), StringComparison.Ordinal);
        var watched = WatchedProcess.Open(keeper)!;

        await _hypervisor.StopAsync(Id, Real.Patience);

        await watched.Exited.WaitAsync(Real.Patience);
    }

    [Fact]
    public async Task A_guest_whose_start_has_succeeded_after_its_daemon_ended_is_shut_down_and_not_killed()
    {
        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        var record = new GuestRecord(Definition, Real.Token(5));
        await Real.Tools.RunAsync(StartKeeper.Around(new StartProcesses(record, () => [], new CommandSettings(_folder["run"]), TimeProvider.System)
            .Marked(new ExecCommands([_folder["guest"]]).Call(GuestAction.Start, record, Real.Patience))));
        await using var later = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(StopVerdict.Stopped, (await later.StopAsync(Id, Real.Patience)).Verdict);

        Assert.True(File.Exists(_folder["was-shut-down"]));
    }

    [Fact]
    public async Task A_stop_that_an_earlier_daemon_left_hanging_is_ended_before_the_guest_starts_again()
    {
        await StartAsync();
        var record = new GuestRecord(Definition, Real.Token(5));
        await File.WriteAllTextAsync(_folder["hanging"], "");
        var stop = Real.Tools.RunAsync(InheritedStop.Marked(new ExecCommands([_folder["guest"]]).Call(GuestAction.Stop, record, TimeSpan.FromMinutes(2)), record, _folder["run"]));
        await Real.EventuallyAsync(() => File.Exists(_folder["stop.pid"]), hangs => hangs, "the stop that hangs");
        await _hypervisor.StopAsync(Id, Real.Patience);

        Assert.True((await StartAsync()).Runs);

        Assert.NotNull((await stop.WaitAsync(Real.Patience)).Exit.Signal);
    }

    [Fact]
    public async Task A_start_that_fails_leaves_the_server_alone_that_an_earlier_start_has_brought_up()
    {
        await File.WriteAllTextAsync(_folder["shared"], "");
        await StartAsync();
        var server = WatchedProcess.Open(int.Parse(File.ReadAllText(_folder["server.pid"]), System.Globalization.CultureInfo.InvariantCulture))!;
        await _hypervisor.StopAsync(Id, Real.Patience);
        await File.WriteAllTextAsync(_folder["broken"], "");

        await _hypervisor.SpawnPausedAsync(Definition, Real.Token(6));
        Assert.Equal(StartVerdict.Failed, (await _hypervisor.ContinueAsync(Id)).Verdict);

        Assert.True(server.Kill(), "the server was ended");
    }
}
