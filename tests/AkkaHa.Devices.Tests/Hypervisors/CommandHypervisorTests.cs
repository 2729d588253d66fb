using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Commands;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Hypervisors;

/// <summary>Guests run by an own script.</summary>
public sealed class CommandHypervisorTests : IAsyncLifetime
{
    // A guest is a sleep with a pidfile; 'slow' makes its start wait, 'served' leave it to a process of another session, 'orphan' leave a launcher without environment, session and parent and then do what that file says, 'launcher' do what that file says, 'shared' bring up a server for all guests, 'hanging' one stop hang, 'stubborn' its stop fail, 'stuck' its kill hang, 'mute' its status; 'wrong' makes that say no once.
    private const string Script = """
        #!/bin/sh
        here=$(dirname "$0"); pid="$here/$2.pid"
        alive() { [ -f "$pid" ] && kill -0 "$(cat "$pid")" 2>/dev/null; }
        case "$1" in
          start)
            [ -f "$here/slow" ] && sleep 30
            [ -f "$here/served" ] && { setsid sh -c 'echo $$ >"$0.server"; sleep 30; exec sleep 1000' "$here/$2" & sleep 40; }
            [ -f "$here/orphan" ] && { env -i setsid --fork /bin/sh -c 'echo $$ >"$0.server"; exec /bin/sleep 1000' "$here/$2" >/dev/null 2>&1; until [ -s "$here/$2.server" ]; do sleep 0.02; done; . "$here/orphan"; }
            rm "$here/shared" 2>/dev/null && { setsid sleep 100 </dev/null >/dev/null 2>&1 & echo $! >"$here/server.pid"; }
            [ -f "$here/launcher" ] && . "$here/launcher"
            [ -f "$here/broken" ] && { echo "no room for $2 ($AKKAHA_MEMORY_MIB MiB)" >&2; exit 1; }
            setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >"$pid" ;;
          stop) alive && touch "$here/was-shut-down"
            rm "$here/hanging" 2>/dev/null && { echo $$ >"$here/stop.pid.new"; mv "$here/stop.pid.new" "$here/stop.pid"; sleep 100; }
            [ -f "$here/stubborn" ] && exit 1; kill "$(cat "$pid")"; while alive; do sleep 0.02; done ;;
          kill) [ -f "$here/stuck" ] && sleep 30; kill -9 "$(cat "$pid")" 2>/dev/null; while alive; do sleep 0.02; done; exit 0 ;;
          status) [ -f "$here/mute" ] && exit 1; rm "$here/wrong" 2>/dev/null && exit 3; alive || exit 3 ;;
        esac
        """;

    private static readonly ResourceId Id = ResourceId.Vm(101);
    private static readonly VmDefinition Definition = new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), [new VmDisk("/nowhere/d.raw")]);

    private readonly TempFolder _folder = new();
    private readonly System.Threading.Channels.Channel<GuestExit> _exits = System.Threading.Channels.Channel.CreateUnbounded<GuestExit>();
    private CommandHypervisor _hypervisor = null!;

    public Task InitializeAsync()
    {
        _folder.Write("guest", Script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));
        _hypervisor.Watch(e => _exits.Writer.TryWrite(e));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var trouble in new[] { "slow", "broken", "stubborn", "mute" })
            File.Delete(_folder[trouble]);
        await _hypervisor.KillAsync(Id);
        await _hypervisor.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_guest_is_started_told_stopped_and_gone()
    {
        var started = await StartAsync();
        Assert.True(started.Verdict == StartVerdict.Started, started.Detail);
        var guest = Assert.Single(await _hypervisor.ListAsync());
        Assert.Equal(("vm-101", Definition.Uuid, RunState.Running, Real.Token(5)), (guest.Name, guest.Uuid, guest.State, guest.Token!.Value));
        Assert.Equal(StartVerdict.AlreadyRunning, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);

        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        Assert.Equal(GuestExitReason.Stopped, (await NextExit()).Reason);
        Assert.Empty(await _hypervisor.ListAsync());
        Assert.Equal(StopVerdict.NotRunning, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_later_daemon_finds_the_guest_by_its_record()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(Real.Token(5), Assert.Single(await _hypervisor.ListAsync()).Token);
        Assert.Contains("another identity", (await _hypervisor.SpawnPausedAsync(Definition with { Uuid = Guid.Empty }, Real.Token(6))).Detail, StringComparison.Ordinal);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_is_asked_for_and_ended_by_the_command_that_started_it_whatever_is_configured_since()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        // The same script in another folder knows nothing of the guest.
        Directory.CreateDirectory(_folder["new"]);
        File.Copy(_folder["guest"], Path.Combine(_folder["new"], "guest"));
        _hypervisor = Make(new ExecCommands([Path.Combine(_folder["new"], "guest")]));

        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
        Assert.Equal(StartVerdict.AlreadyRunning, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);

        await StartAsync();
        Assert.True(File.Exists(Path.Combine(_folder["new"], "vm-101.pid")), "its next start goes by the new settings");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_start_that_outlives_its_daemon_is_found_and_ended_and_lets_no_guest_run_later(bool hasOtherSettings)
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

    [Fact]
    public async Task What_ended_while_no_daemon_looked_leaves_no_record_that_would_stand_for_a_living_guest()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        await Real.EventuallyAsync(
            async () => (await _hypervisor.ListAsync()).Count > 0 || File.Exists(_folder["run/vm-101.guest.json"]), isThere => !isThere, "the end of the guest and its record");
    }

    [Fact]
    public async Task A_later_daemon_finds_the_guest_though_its_run_directory_was_emptied()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        Directory.Delete(_folder["run"], recursive: true);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(Real.Token(5), Assert.Single(await _hypervisor.ListAsync()).Token);
        Assert.True(File.Exists(_folder["run/vm-101.guest.json"]), "the record is not written again");
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => !there, "the end of the copy");
    }

    [Fact]
    public async Task While_the_data_directory_hangs_guests_are_told_and_killed_and_none_is_started_and_afterwards_it_catches_up()
    {
        await using var disk = await HangingFolder.StartAsync(_folder);
        await _hypervisor.DisposeAsync();
        _hypervisor = new CommandHypervisor(
            new ExecCommands([_folder["guest"]]), new CommandSettings(_folder["run"]) { SecondDirectory = Path.Combine(disk.Path, "boot") }, Real.Tools, Real.Time);
        await StartAsync();
        Assert.True(LivingGuests.AnyRecorded(_folder["hanging/boot"]));
        disk.Hang(true);

        var starting = InTime(() => _hypervisor.SpawnPausedAsync(Definition with { Id = ResourceId.Vm(102) }, Real.Token(6)));
        await disk.HeldAsync();

        Assert.Equal(RunState.Running, Assert.Single(await InTime(() => _hypervisor.ListAsync())).State);
        Assert.Equal(StopVerdict.Killed, (await InTime(() => _hypervisor.KillAsync(Id))).Verdict);
        Assert.Equal((StartVerdict.Unreachable, null), ((await starting).Verdict, (await starting).Guest));
        Assert.False(LivingGuests.AnyRecorded(_folder["run"]));
        disk.Hang(false);
        await Real.EventuallyAsync(() => LivingGuests.AnyRecorded(_folder["hanging/boot"]), any => !any, "the end of the copies");

        // A call may hang before it returns its task.
        static Task<T> InTime<T>(Func<Task<T>> call) => Task.Run(call).WaitAsync(Real.Patience);
    }

    [Fact]
    public async Task A_daemon_remembers_its_guests_though_every_record_is_lost()
    {
        await StartAsync();
        Directory.Delete(_folder["run"], recursive: true);
        Directory.Delete(_folder["boot"], recursive: true);

        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => there, "a new copy of the record");
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_that_nothing_tells_of_is_found_by_who_asks_for_it()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        Directory.Delete(_folder["run"], recursive: true);
        Directory.Delete(_folder["boot"], recursive: true);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));
        Assert.Empty(await _hypervisor.ListAsync());
        _folder.Write("wrong", "");

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: true))!.State);
        Assert.Single(await _hypervisor.ListAsync());
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        Assert.Null(await _hypervisor.SearchAsync(Definition, isPlaced: true));
    }

    [Fact]
    public async Task A_guest_that_was_started_by_hand_is_found_by_who_asks_for_it_and_a_node_without_the_command_runs_none()
    {
        Assert.Null(await _hypervisor.SearchAsync(Definition, isPlaced: false));
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.Empty(await _hypervisor.ListAsync());

        await using var without = Make(new ExecCommands(["/no/such/command"]));
        Assert.Null(await without.SearchAsync(Definition, isPlaced: false));
        _folder.Write("mute", "");
        await Assert.ThrowsAsync<IOException>(() => _hypervisor.SearchAsync(Definition, isPlaced: false));
        File.Delete(_folder["mute"]);
        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_that_was_found_is_asked_for_by_the_command_that_found_it_whatever_is_configured_since()
    {
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.NotNull(await _hypervisor.SearchAsync(Definition, isPlaced: false));
        await _hypervisor.DisposeAsync();
        Directory.CreateDirectory(_folder["new"]);
        File.Copy(_folder["guest"], Path.Combine(_folder["new"], "guest"));
        _hypervisor = Make(new ExecCommands([Path.Combine(_folder["new"], "guest")]));

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_that_was_found_is_told_though_no_disk_takes_its_record()
    {
        // No folder can be made where a file is.
        foreach (var folder in new[] { "run", "boot" })
            _folder.Write(folder, "");
        await Real.RunAsync(_folder["guest"], "start", "vm-101");

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Single(await _hypervisor.ListAsync());
        foreach (var folder in new[] { "run", "boot" })
            File.Delete(_folder[folder]);
        Assert.Single(await _hypervisor.ListAsync());
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => there, "the copy of the record");
    }

    [Fact]
    public async Task A_host_asks_for_every_guest_of_HA_when_it_must_know_whether_any_runs()
    {
        await using var host = new VmHost(_hypervisor, Real.Time);
        // Other tests run guests of the same name.
        host.Know([new GuestTraits(Id, Guid.NewGuid(), [_folder["d.raw"]])]);
        Assert.Empty(await host.FindStrangersAsync());
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.Empty(await host.ListAsync());

        _folder.Write("mute", "");
        Assert.Contains("vm:101", (await Assert.ThrowsAsync<IOException>(() => host.FindStrangersAsync())).Message, StringComparison.Ordinal);
        File.Delete(_folder["mute"]);
        Assert.Equal(Id, Assert.Single(await host.FindStrangersAsync()).Id);
        Assert.Single(await host.ListAsync());
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Fact]
    public async Task A_host_names_the_guest_that_runs_on_the_disk_of_another_though_the_log_lacks_it()
    {
        await using var host = new VmHost(_hypervisor, Real.Time);
        var running = Definition with { Disks = [new VmDisk(_folder["d.raw"])] };
        var other = new VmDefinition(ResourceId.Vm(9102), Guid.NewGuid(), running.Disks);
        Assert.True((await _hypervisor.SpawnPausedAsync(running, Real.Token(1))).Runs);
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);

        Assert.Equal(Id, (await host.SearchAsync(other, isPlaced: false))?.Id);
        Assert.Null(await host.SearchAsync(other with { Disks = [new VmDisk(_folder["e.raw"])] }, isPlaced: false));
    }

    [Fact]
    public async Task One_wrong_answer_ends_no_guest()
    {
        await StartAsync();
        _folder.Write("wrong", "");
        await Real.EventuallyAsync(() => File.Exists(_folder["wrong"]), there => !there, "the wrong answer");
        _folder.Write("wrong", "");

        Assert.NotEmpty(await _hypervisor.ListAsync());
        await Real.EventuallyAsync(async () => (await _hypervisor.ListAsync()).Single().State, state => state == RunState.Running, "the right answer");
        Assert.False(_exits.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_guest_that_ends_by_itself_is_told()
    {
        await StartAsync();
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());

        Assert.Equal(GuestExitReason.Crashed, (await NextExit()).Reason);
        Assert.Empty(await _hypervisor.ListAsync());
    }

    [Fact]
    public async Task A_start_that_fails_tells_the_commands_own_words_and_leaves_nothing()
    {
        _folder.Write("broken", "");
        var started = await StartAsync();

        Assert.Equal(StartVerdict.Failed, started.Verdict);
        Assert.Null(started.Guest);
        Assert.Contains("no room for vm-101 (512 MiB)", started.Detail, StringComparison.Ordinal);
        Assert.Empty(await _hypervisor.ListAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_script_that_a_start_has_left_ends_with_a_guest_that_crashes_unless_a_server_runs_it(bool isServed)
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
    [InlineData("hanging", "did not shut down within 2 s")]
    [InlineData("stubborn", "was switched off, since its stop failed")]
    public async Task A_guest_that_does_not_stop_is_killed(string trouble, string told)
    {
        await StartAsync();
        _folder.Write(trouble, "");

        var stopped = await _hypervisor.StopAsync(Id, TimeSpan.FromSeconds(2));

        Assert.Equal(StopVerdict.Killed, stopped.Verdict);
        Assert.Contains(told, stopped.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_whose_kill_hangs_is_killed_directly()
    {
        await StartAsync();
        _folder.Write("stuck", "");
        // Long enough for the dead guest to be reaped, which its command waits for.
        await using var hasty = new CommandHypervisor(
            new ExecCommands([_folder["guest"]]),
            new CommandSettings(_folder["run"]) { KillPatience = TimeSpan.FromMilliseconds(200), KillTimeout = TimeSpan.FromSeconds(5) }, Real.Tools, Real.Time);

        Assert.Equal(StopVerdict.Killed, (await hasty.KillAsync(Id)).Verdict);
        File.Delete(_folder["stuck"]);
    }

    [Fact]
    public async Task A_guest_whose_command_cannot_tell_must_be_taken_for_running()
    {
        await StartAsync();
        _folder.Write("mute", "");

        Assert.Equal(RunState.Unknown, Assert.Single(await _hypervisor.ListAsync()).State);
        Assert.Equal(StopVerdict.Failed, (await _hypervisor.KillAsync(Id)).Verdict);
        Assert.NotNull((await _hypervisor.SpawnPausedAsync(Definition, Real.Token(9))).Guest);
        File.Delete(_folder["mute"]);
        Assert.DoesNotContain(await _hypervisor.ListAsync(), g => g.State == RunState.Running);
    }

    [Fact]
    public async Task A_guest_that_was_never_started_here_binds_nothing_when_its_command_cannot_tell()
    {
        _folder.Write("mute", "");

        var spawned = await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

        Assert.Equal((StartVerdict.Unreachable, null), (spawned.Verdict, spawned.Guest));
        File.Delete(_folder["mute"]);
        Assert.Equal(StartVerdict.Started, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5))).Verdict);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_start_has_left_to_others_ends_with_it_and_lets_no_guest_run_later(bool isEndedByLaterDaemon)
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
    public async Task A_launcher_that_has_lost_every_mark_as_by_su_ends_with_a_start_that_fails_or_is_broken_off(string then, bool? isEndedByLaterDaemon)
    {
        _folder.Write("orphan", then);
        var starting = StartAsync();
        var launcher = int.Parse(await Real.EventuallyAsync(() => File.Exists(_folder["vm-101.server"]) ? File.ReadAllText(_folder["vm-101.server"]) : "", pid => pid.EndsWith('\n'), "the launcher"));
        await using var later = Make(new ExecCommands([_folder["guest"]]));

        Assert.True(isEndedByLaterDaemon is { } isLater ? (await (isLater ? later : _hypervisor).KillAsync(Id)).IsGone : await starting is { Runs: false, Guest: null });

        Assert.DoesNotContain(ProcessStat.ReadAll(), process => process.Id == launcher && !process.IsDead);
        Assert.False((await starting).Runs);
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
        await Real.Tools.RunAsync(StartKeeper.Around(InheritedStart.Marked(new ExecCommands([_folder["guest"]]).Call(GuestAction.Start, record, Real.Patience), record, _folder["run"])));
        await using var later = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(StopVerdict.Stopped, (await later.StopAsync(Id, Real.Patience)).Verdict);

        Assert.True(File.Exists(_folder["was-shut-down"]));
    }

    [Fact]
    public async Task People_are_told_of_a_guest_for_as_long_as_its_command_cannot_tell()
    {
        await StartAsync();
        _folder.Write("mute", "");

        var doubts = await Real.EventuallyAsync(() => _hypervisor.Doubts(Real.Pve1).ToList(), told => told.Count > 0, "the doubt");

        Assert.StartsWith("pve1 cannot tell whether vm:101 still runs", Assert.Single(doubts), StringComparison.Ordinal);
        File.Delete(_folder["mute"]);
        await Real.EventuallyAsync(() => _hypervisor.Doubts(Real.Pve1).Any(), isTold => !isTold, "its end");
    }

    [Fact]
    public async Task A_closing_gate_breaks_off_a_start_that_takes_long()
    {
        _folder.Write("slow", "");
        await using var host = new VmHost(_hypervisor, Real.Time);
        host.OpenGate(TimeSpan.MaxValue);
        var starting = host.StartAsync(Definition, Real.Token(5));
        await Real.EventuallyAsync(() => File.Exists(_folder["run/vm-101.guest.json"]), there => there, "the record");

        var closed = await host.CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead, closed.Detail);
        Assert.False((await starting).Runs);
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

    private static string Arguments(int processId)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }

    private CommandHypervisor Make(GuestCommands commands) => new(
        commands, new CommandSettings(_folder["run"]) { SecondDirectory = _folder["boot"], MonitorInterval = TimeSpan.FromMilliseconds(100), KillTimeout = Real.Patience }, Real.Tools, Real.Time);

    private async Task<StartOutcome> StartAsync()
    {
        var spawned = await _hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True(spawned.Verdict == StartVerdict.Started, spawned.Detail);
        return await _hypervisor.ContinueAsync(Id);
    }

    private Task<GuestExit> NextExit() => _exits.Reader.ReadAsync().AsTask().WaitAsync(Real.Patience);
}
