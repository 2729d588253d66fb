using AkkaHa.Cli.Assess.Output;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Proxmox;

/// <summary>
/// Two nodes, whose tools and daemons the test plays. Proxmox's HA has vm:100, and 0.5.0 has added vm:101.
/// </summary>
public sealed class SwitchTests : IToolRunner, IDisposable
{
    private static readonly string[] _nodes = ["a", "b"];

    private readonly ProxmoxHost _host = new(Directory.CreateTempSubdirectory("akkaha-switch").FullName);
    private readonly Dictionary<string, string> _listed = new() { ["100"] = "started" };
    private readonly List<ResourceRecord> _journal = [Record(ResourceId.Vm(101), RequestedState.Stopped)];
    private readonly List<string> _calls = [];
    private readonly List<string> _printed = [];
    private string _versionOfB = "0.7.0";
    private string? _problemWithAkkaHa;
    private string _watchdogOfA = "";
    private int? _failingCall;

    public SwitchTests()
    {
        Members(isBOnline: true);
        Write("etc/pve/.vmlist", """
            {"ids": {"100": {"type": "qemu", "node": "a", "version": 1},
                     "101": {"type": "qemu", "node": "b", "version": 1}}}
            """);
        Write("etc/pve/nodes/a/qemu-server/100.conf", "tags: ha");
        Write("etc/pve/nodes/b/qemu-server/101.conf", "tags: ha;web");
        Status("started");
        SaveList();
    }

    private HaLocks Locks => new(_host);

    private string Mask => _host.Root + "/etc/systemd/system/pve-ha-lrm.service";

    private string Pins => Locks.IsPinned ? "all" : Locks.IsAnyPinned ? "agents" : "none";

    public void Dispose() => Directory.Delete(_host.Root, recursive: true);

    [Fact]
    public async Task Going_in_stops_the_LRMs_first_and_pins_the_manager_once_the_files_are_complete()
    {
        await GoIn();

        string[] expected =
        [
            "none: akkaha proxmox watchdog --inherit",
            "none: maintenance b",
            "none: ha-manager add vm:101 --state ignored",
            "none: pvesh set /cluster/options --ha shutdown_policy=migrate",
            "none: qm set 101 --tags 'web'",
            "none: systemctl stop pve-ha-lrm",
            "none: systemctl stop pve-ha-crm",
            "none: systemctl mask --now pve-ha-lrm pve-ha-crm",
            "agents: akkaha proxmox watchdog",
            "agents: ha-manager set vm:101 --state stopped",
        ];
        Assert.Equal(expected, _calls.Distinct());
        Assert.Contains(_printed, line => line.Contains("rely on softdog", StringComparison.Ordinal));
        AssertIn();
    }

    [Fact]
    public async Task Going_out_keeps_the_files_and_frees_the_nodes_only_after_the_guests()
    {
        await GoIn();
        _calls.Clear();

        await GoOut();

        Assert.Equal(
            ["agents: release vm:101", "agents: release vm:100", "agents: if command", "none: systemctl unmask"],
            _calls.Select(call => string.Join(' ', call.Split(' ')[..3])).Distinct());
        AssertOut();
        Assert.DoesNotContain("vm:100", Read("manager_status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_that_never_went_in_hands_its_guests_to_Proxmox()
    {
        await GoOut();

        AssertOut();
    }

    [Theory]
    [InlineData("version", "b has AkkaHa 0.6.0")]
    [InlineData("qdevice", "akkaha setup --join a --name qdevice --arbiter qdevice")]
    [InlineData("loss", "- vm:100 would stay down if a failed: its data differs")]
    [InlineData("watchdog", "if a failed: AkkaHa cannot use the watchdog of a: it has nowayout")]
    [InlineData("offline", "b is offline")]
    [InlineData("fence", "vm:100 is in the state 'fence'")]
    public async Task Going_in_changes_nothing_while_a_node_or_guest_is_not_ready(string fault, string reason)
    {
        _versionOfB = fault == "version" ? "0.6.0" : "0.7.0";
        _problemWithAkkaHa = fault == "loss" ? "its data differs" : null;
        _watchdogOfA = fault == "watchdog" ? "it has nowayout\n" : "\n";
        Write("etc/pve/corosync.conf", fault == "qdevice" ? "host: 10.0.0.9" : "");
        Members(isBOnline: fault != "offline");
        Status(fault == "fence" ? "fence" : "started");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(GoIn);

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_calls);
    }

    [Fact]
    public async Task A_loss_that_the_operator_allows_is_named_in_the_plan()
    {
        _problemWithAkkaHa = "its data differs";

        await Switch(allowsLosses: true).Run(() => Task.FromResult(true));

        Assert.Single(_printed, line => line.Contains("would stay down", StringComparison.Ordinal));
        AssertIn();
    }

    [Theory]
    [InlineData(2, 3, true)]
    [InlineData(1, 3, false)]
    [InlineData(0, 3, false)]
    [InlineData(2, 4, false)]
    public void The_package_is_removed_only_if_the_other_nodes_keep_a_majority(int others, int nodes, bool isAllowed) =>
        Assert.Equal(isAllowed, RemovalCheck.Refusal(others, nodes) is null);

    [Fact]
    public async Task A_plan_that_is_not_confirmed_changes_nothing()
    {
        await Switch().Run(() => Task.FromResult(false));

        Assert.Contains("  - write vm:101 and their rules to /etc/pve/ha", _printed);
        Assert.Empty(_calls);
        Assert.Equal("none", Pins);
    }

    [Fact]
    public async Task Whichever_step_fails_the_same_command_finishes_the_switch()
    {
        await GoIn();
        var (stepsIn, undone) = (_calls.Count, 0);
        await GoOut();
        foreach (var failing in Enumerable.Range(0, _calls.Count))
        {
            using var cluster = new SwitchTests { _failingCall = failing };

            await Repeat(cluster.GoIn);
            cluster.AssertIn();
            await Repeat(cluster.GoOut);
            cluster.AssertOut();

            var hasStopFailed = failing < stepsIn && _calls[failing].Contains(" stop pve-ha", StringComparison.Ordinal);
            Assert.Equal(
                hasStopFailed, cluster._calls.Exists(call => call.Contains("--no-block", StringComparison.Ordinal)));
            undone += hasStopFailed ? 1 : 0;
        }

        Assert.Equal(4, undone);

        static async Task Repeat(Func<Task> command)
        {
            if (await Xunit.Record.ExceptionAsync(command) is not { } failure)
                return;
            Assert.Contains("To continue, repeat", failure.Message, StringComparison.Ordinal);
            await command();
        }
    }

    [Fact]
    public async Task Doctor_finds_a_missing_mask_a_missing_pin_and_half_a_switch()
    {
        await GoIn();
        Assert.Empty(await Problems());

        File.Delete(Mask);
        Directory.Delete(_host.Etc + "/priv/lock/ha_agent_b_lock", recursive: true);
        Assert.Matches("not masked on a.*not masked on b.*lock of b is not pinned", await Problems());

        Locks.UnpinManager();
        Assert.Contains("is incomplete", await Problems(), StringComparison.Ordinal);

        async Task<string> Problems() => string.Concat(
            (await new HaExclusion(_host, ProxmoxView.Read(_host), this).CheckAsync())
            .Where(finding => finding.IsProblem).Select(finding => finding.Text));
    }

    Task<ToolResult> IToolRunner.RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        var isRemote = command.Program.EndsWith("/ssh", StringComparison.Ordinal);
        var line = isRemote ? command.Arguments[^1] : $"{command.Program} {string.Join(' ', command.Arguments)}";
        switch (line.Split(' '))
        {
            case ["akkaha", "--version"]:
                return Result(0, command.Arguments[^2] == "root@b" ? _versionOfB : "0.7.1+abc");
            case [.., "watchdog", "--check"]:
                return Result(0, command.Arguments[^2] == "root@a" ? _watchdogOfA : "");
            case ["systemctl", "is-enabled", ..]:
                return Result(0, _host.IsHaManagerMasked ? "masked\nmasked\n" : "enabled\nmasked\n");
            case var _ when !Succeeds(line):
                return Result(1, "no");
            case ["systemctl", "mask", ..] when !_host.IsHaManagerMasked:
                Directory.CreateDirectory(Path.GetDirectoryName(Mask)!);
                File.CreateSymbolicLink(Mask, "/dev/null");
                break;
            case ["systemctl", "unmask", ..] when _host.IsHaManagerMasked:
                File.Delete(Mask);
                break;
            case ["ha-manager", "add" or "set", var id, "--state", var state, ..]:
                _listed[id[3..]] = state;
                SaveList();
                break;
            default:
                break;
        }

        return Result(0, "");

        static Task<ToolResult> Result(int code, string output) =>
            Task.FromResult(new ToolResult(new(code, null), false, output, "", TimeSpan.Zero));
    }

    private static ResourceRecord Record(ResourceId id, RequestedState state) => new(
        new(id, Guid.Empty, "", 1, 1, []) { Driver = new(DriverDefinition.Proxmox) }, state, ActualState.Stopped);

    private static NodeStatus Online(string node) =>
        new(new(node), "online", "", "", true, true, "", false) { Facts = NodeFacts.HasNoFenceDevice };

    private bool Succeeds(string call)
    {
        _calls.Add($"{Pins}: {call}");
        return _calls.Count - 1 != _failingCall;
    }

    private object Answer(IOperatorRequest request)
    {
        // The daemons follow the files while the manager's lock is pinned.
        foreach (var id in _listed.Keys.Where(_ => Locks.IsPinned).Select(name => ResourceId.Parse($"vm:{name}")))
        {
            if (!_journal.Exists(guest => guest.Id == id))
                _journal.Add(Record(id, RequestedState.Started));
        }

        return request switch
        {
            StatusRequest => new StatusReply
            {
                AnsweredBy = new("a"),
                ShutdownPolicy = ShutdownPolicy.Migrate,
                Nodes = [.. _nodes.Select(Online)],
            },
            ResourceQuery => new ResourceReply([.. _journal], [], []),
            Submit { Command: SetMaintenance set } when Succeeds($"maintenance {set.Node}") => new CommandAccepted(1),
            Submit { Command: RemoveResource remove } when Succeeds($"release {remove.Id}") =>
                new CommandAccepted(_journal.RemoveAll(guest => guest.Id == remove.Id)),
            _ => new CommandRefused("no"),
        };
    }

    private SwitchSteps Steps() => new(_host, this, request => Task.FromResult(Answer(request)), _printed.Add, default)
    {
        PollInterval = TimeSpan.Zero,
    };

    // The second guest would stay down under either manager.
    private SwitchOver Switch(bool allowsLosses = false)
    {
        List<GuestFate> guests =
        [
            new("vm:100", "a", Fate.Returns, "b", 130) { ProblemWithAkkaHa = _problemWithAkkaHa },
            new("vm:102", "a", Fate.StaysDown, null, null) { ProblemWithAkkaHa = "it has a local disk" },
        ];
        return new(Steps(), "ha")
        {
            AllowsLosses = allowsLosses,
            Assess = () => Task.FromResult(new Report("", "", default, 0, "", [new(["a"], true, guests)], [], [])),
            OpenFirewall = () => Task.CompletedTask,
        };
    }

    private Task GoIn() => Switch().Run(() => Task.FromResult(true));

    private Task GoOut() => new SwitchBack(Steps()).Run(() => Task.FromResult(true));

    private void AssertIn()
    {
        Assert.True(Locks.IsPinned && _nodes.All(Locks.IsAgentPinned) && _host.IsHaManagerMasked);
        Assert.Equal(["started", "stopped"], _listed.Values);
        Assert.Equal(2, _journal.Count);
    }

    private void AssertOut()
    {
        Assert.Equal(("none", false), (Pins, _host.IsHaManagerMasked));
        Assert.Equal(["started", "stopped"], _listed.Values);
        Assert.Empty(_journal);
    }

    private void Members(bool isBOnline) => Write(
        "etc/pve/.members",
        $$"""
        {"nodename": "a", "cluster": {"quorate": 1},
         "nodelist": {"a": {"online": 1}, "b": {"online": {{(isBOnline ? 1 : 0)}} } } }
        """);

    private void Status(string state) => Write(
        "etc/pve/ha/manager_status",
        $$"""
        {"service_status": {"vm:100": {"state": "{{state}}"} }, "node_request": {"a": {}, "b": {"maintenance": 1} } }
        """);

    private void SaveList() => Write(
        "etc/pve/ha/resources.cfg",
        string.Concat(_listed.Select(guest => $"vm: {guest.Key}\n\tstate {guest.Value}\n\n")));

    private string Read(string name) => File.ReadAllText($"{_host.Etc}/ha/{name}");

    private void Write(string name, string text)
    {
        var path = Path.Combine(_host.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
