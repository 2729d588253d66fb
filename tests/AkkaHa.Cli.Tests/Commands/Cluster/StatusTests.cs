using AkkaHa.Cli.Commands;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Tests.Commands.Cluster;

public sealed class StatusTests
{
    private static readonly StatusReply _well = new()
    {
        AnsweredBy = new("pve1"),
        IsQuorate = true,
        Votes = 3,
        ExpectedVotes = 3,
        Nodes = [Node("pve1", "online"), Node("pve2", "online")],
        Resources = [new(ResourceId.Parse("vm:100"), "web", "started", "started", new("pve1"), "")],
    };

    private static readonly StatusReply _ill = _well with
    {
        Nodes = [Node("pve1", "online"), Node("pve2", "lost") with { IsReachable = false, Reason = "did not answer for 3 s; what it ran waits for a proof that it is off" }],
        Resources =
        [
            new(ResourceId.Parse("vm:100"), "web", "started", "error", null, "QEMU ended at once: Could not open '/mnt/vm/a-very-long-name-of-a-disk-100.raw': No such file or directory"),
        ],
    };

    [Fact]
    public void A_stored_name_or_reason_neither_controls_the_terminal_nor_forges_a_line()
    {
        const string Odd = "web\e[2J\nall is well";
        var status = _ill with { Resources = [_ill.Resources[0] with { Name = Odd, Reason = Odd }] };
        var happened = new EventRecord(1, default, new("pve1"), "operator", "vm:100", Odd, default) { By = Odd };

        string[] texts = [Text(status), Check(status).Line, EventText.Line(happened)];

        Assert.All(texts, text => Assert.DoesNotMatch("\e|\nall is well", text));
        Assert.Contains("web\uFFFD[2J all is well", texts[2], StringComparison.Ordinal);
    }

    [Fact]
    public void Replacing_an_arbiter_needs_no_drain_and_no_fence_device()
    {
        var status = _well with { Nodes = _well.Nodes.Add(Node("nas", "arbiter")) };

        Assert.EndsWith("--name nas --replace", MaintenanceCommands.ArbiterAdvice(status, new("nas")));
        Assert.Null(MaintenanceCommands.ArbiterAdvice(status, new("pve1")));
    }

    [Fact]
    public void Output_fits_80_columns_whatever_the_reasons_are()
    {
        var lines = Text(_ill).Split('\n');

        Assert.All(lines, line => Assert.True(line.TrimEnd().Length <= 80, line));
        Assert.Contains("No such file", string.Join(' ', lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_reaches_a_majority_but_is_not_admitted_says_so() =>
        Assert.StartsWith("NO QUORUM (3 of 3 votes answer, but pve1 is in no cluster with them)", Text(_well with { IsQuorate = false }), StringComparison.Ordinal);

    [Fact]
    public void The_shutdown_policy_is_shown_if_it_is_known()
    {
        var status = _well with { ShutdownPolicy = Core.State.ShutdownPolicy.Conditional };

        Assert.Contains("shutdown policy: conditional", Text(status), StringComparison.Ordinal);
        var json = JsonOption.Text(StatusAnswers.Of(status));
        Assert.Contains("\"shutdownPolicy\": \"conditional\"", json, StringComparison.Ordinal);
        Assert.DoesNotContain("policy", Text(_well), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("device-only", "not covered: a loss of mains", true)]
    [InlineData("device-untested", "protection unknown: vm:100 (", true)]
    [InlineData("no-room", "unprotected: vm:100 (", false)]
    public void The_verdict_is_shown_and_all_is_not_well_beside_an_unprotected_guest(
        string reason, string line, bool isWell)
    {
        var guest = _well.Resources[0];
        var verdict = new GuestVerdict(guest.Id, guest.Node, [new(Reasons.Find(reason)!, TimeSpan.Zero)]);
        var status = _well with { Resources = [guest with { Verdict = verdict }] };

        Assert.Contains(line, Text(status), StringComparison.Ordinal);
        Assert.Equal(isWell, Text(status).Contains("all is well", StringComparison.Ordinal));
        Assert.Equal(reason, StatusAnswers.Of(status).Resources[0].Protection?.Reason);
    }

    [Fact]
    public void Guest_names_are_shown() => Assert.Matches("vm:100 +web +started +started +pve1", Text(_well));

    [Fact]
    public void A_long_hypervisor_message_is_shortened_and_points_to_the_full_text()
    {
        var reason = $"its start failed on pve2; QEMU said: {new string('x', 60)} {string.Concat(Enumerable.Repeat("-device virtio-blk-pci ", 40))}: No such file or directory";
        var text = Text(_ill with { Resources = [_ill.Resources[0] with { Reason = reason }] });

        Assert.All(text.Split('\n'), line => Assert.True(line.TrimEnd().Length <= 80, line));
        Assert.Contains("vm:100 (web): its start failed on pve2", text, StringComparison.Ordinal);
        Assert.Matches(@"No such\s+file\s+or\s+directory", text);
        Assert.Matches(@"akkaha\s+explain\s+vm:100", text);
        Assert.True(text.Split('\n').Length < 25, text);
    }

    [Fact]
    public void A_dead_node_is_shown_with_how_to_replace_its_hardware()
    {
        var dead = _well with
        {
            Nodes = [_well.Nodes[0],
                Node("pve2", "offline") with { IsMember = false, Fence = "proven off by bmc-pve2", Facts = NodeFacts.IsFenced }]
        };

        Assert.Contains("akkaha setup --join pve1 --name pve2 --replace", Text(dead), StringComparison.Ordinal);
        Assert.Contains("\npve2: proven off by bmc-pve2", Text(dead), StringComparison.Ordinal);
    }

    [Fact]
    public void Unmanaged_guests_and_one_that_is_being_added_are_shown_and_all_is_well()
    {
        var text = Text(_well with
        {
            Nodes = [_well.Nodes[0] with { UnmanagedGuests = 2 }],
            Resources = [_well.Resources[0] with { Actual = "recovery", IsBeingAdded = true }],
        });

        Assert.Matches("(?s)adding.*unmanaged guests, which do not fail over: 2 on pve1.*all is well", text);
    }

    [Fact]
    public void The_check_does_not_call_a_guest_in_error_off_while_a_node_holds_it()
    {
        var split = _well.Resources[0] with { Actual = "error" };

        Assert.Equal(new HealthVerdict(2, $"CRITICAL: in error: {split.Id}"), HealthVerdict.Of(_well with { Resources = [split] }));
        Assert.Equal(new HealthVerdict(2, $"CRITICAL: not running: {split.Id}"), HealthVerdict.Of(_well with { Resources = [split with { Node = null }] }));
    }

    [Fact]
    public void An_excluded_voter_is_shown_with_when_it_may_be_powered_on()
    {
        var dead = _well with
        {
            Nodes = [_well.Nodes[0],
                Node("pve2", "offline") with { IsMember = false, Fence = "proven off by bmc-pve2", Facts = NodeFacts.IsFenced }]
        };
        const string When = "only once it can reach this cluster";

        Assert.Contains(When,
            Text(dead with { Findings = [.. Core.Membership.VoteProblems.OfExcluded([new("pve2"), new("pve3")])] }),
            StringComparison.Ordinal);
        Assert.DoesNotContain(When,
            Text(dead with { Findings = [.. Core.Membership.VoteProblems.OfExcluded([new("pve20")])] }),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_being_replaced_is_shown_as_waiting_for_the_new_machine()
    {
        var text = Text(_well with
        {
            Nodes = [_well.Nodes[0],
                Node("pve2", "offline") with { IsMember = false, Facts = NodeFacts.AwaitsMachine }]
        });

        Assert.Contains("next: akkaha setup --join pve1 --name pve2\n", text, StringComparison.Ordinal);
        Assert.DoesNotContain("akkaha fence on", text, StringComparison.Ordinal);
        Assert.DoesNotContain("akkaha node replace", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pve1", "pve1 is running 1 guest. Drain it first: akkaha maintenance pve1 --enable --wait")]
    [InlineData("pve2", null)]
    public void Guests_must_be_moved_before_their_machine_is_replaced(string node, string? expected) =>
        Assert.StartsWith(expected ?? "", MaintenanceCommands.RunningGuestsRefusal(_well, new NodeName(node)) ?? "", StringComparison.Ordinal);

    [Fact]
    public void A_suggested_command_stays_on_one_line()
    {
        var lost = Node("pve2", "lost") with { Facts = NodeFacts.NeedsConfirmation };

        Assert.Contains("next: akkaha fence confirm pve2 --i-know-it-is-off\n", Text(_well with { Nodes = [lost] }), StringComparison.Ordinal);
    }

    [Fact]
    public void Output_ends_with_a_suggested_command_if_there_is_a_problem()
    {
        Assert.Contains("akkaha fence test pve2", Text(_ill), StringComparison.Ordinal);
        Assert.Contains("akkaha clear vm:100", Text(_ill), StringComparison.Ordinal);
        Assert.DoesNotContain("next:", Text(_well), StringComparison.Ordinal);
    }

    [Fact]
    public void The_exit_code_shows_whether_guests_are_down()
    {
        Assert.Equal((0, "OK: 1 guests, 2 nodes"), Check(_well));
        Assert.Equal(1, Check(_well with { Nodes = _ill.Nodes }).Code);
        Assert.Equal(2, Check(_ill).Code);
        Assert.Equal(2, Check(_well with { IsQuorate = false }).Code);
        Assert.Contains("vm:100", Check(_ill).Line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_paused_guest_is_critical_until_muted_and_is_never_shown_as_healthy()
    {
        var paused = _well.WithFindings([new(ProblemKinds.GuestPaused, "vm:100", "it is paused")]);
        var muted = paused with { Mutes = [new("guest-paused", "vm:100", DateTimeOffset.UnixEpoch)] };

        Assert.Equal((2, "CRITICAL: it is paused"), Check(paused));
        Assert.Equal(2, Check(paused with { Mutes = [muted.Mutes[0] with { Subject = "vm:101" }] }).Code);
        Assert.Equal(0, Check(muted).Code);
        Assert.Contains("muted: guest-paused vm:100", Text(muted), StringComparison.Ordinal);
        Assert.DoesNotContain("all is well", Text(muted), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_is_about_to_reboot_is_a_warning() =>
        Assert.Equal(1, Check(_well with { Nodes = [_well.Nodes[0] with { Facts = NodeFacts.IsLeaving }] }).Code);

    [Theory]
    [InlineData("recovery", BlockerKind.NoNode, false, 30.0)]
    [InlineData("fence", BlockerKind.FencePending, false, 30.0)]
    [InlineData("frozen", BlockerKind.Frozen, false, 600.0)]
    [InlineData("recovery", BlockerKind.StartOrder, true, null)]
    [InlineData("recovery", BlockerKind.Disarmed, false, null)]
    internal void A_waiting_guest_raises_an_alert_unless_the_operator_chose_the_wait(
        string actual, BlockerKind kind, bool hasDeadline, double? seconds)
    {
        var guest = _well.Resources[0];
        var blocker = BlockerStatus.Of(new(kind, guest.Id, guest.Node), null) with
        {
            Deadline = hasDeadline ? DateTimeOffset.UnixEpoch : null,
        };

        var problems = ProblemList.Of(_well with { Resources = [guest with { Actual = actual, Blockers = [blocker] }] });

        Assert.Equal(seconds, Assert.Single(problems).AlertAfter?.TotalSeconds);
    }

    private static NodeStatus Node(string name, string condition) => new(new(name), condition, "", "", IsMember: true, IsReachable: true, "", IsCrm: false);

    private static (int Code, string Line) Check(StatusReply status)
    {
        var verdict = HealthVerdict.Of(status);
        return (verdict.ExitCode, verdict.Line);
    }

    private static string Text(StatusReply status)
    {
        using var written = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Ansi = AnsiSupport.No, ColorSystem = ColorSystemSupport.NoColors, Out = new AnsiConsoleOutput(written) });
        console.Profile.Width = 80;
        StatusText.Write(console, status);
        return written.ToString();
    }
}
