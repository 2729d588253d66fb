using System.Collections.Immutable;
using System.Text.Json.Nodes;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox.Ha;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox.Ha;

[Trait("Tier", "Quick")]
public sealed class HaFilesTests
{
    private const string Guests =
        "vm: 100\n\tgroup web\n\tmax_restart 3\n\nct: 1000\n\tcomment state\n\tstate enabled\n";
    private const string Groups =
        "group: web\n\tnodes a:2,b:1,c\n\tnofailback 1\n\trestricted 1\n\ngroup: idle\n\tnodes a\n";

    private static readonly HaFeatures _nine = new(HasRules: true, HasAvoidance: true, HasExemption: true);
    private static readonly ResourceId _vm = ResourceId.Vm(100);
    private static readonly ResourceId _ct = ResourceId.Parse("ct:1000");

    [Fact]
    public void Rules_and_options_are_read_with_the_defaults_of_Proxmox()
    {
        var config = HaParser.Parse(
            new(
                Resources: "vm: 100\n\tauto-rebalance 0\n\tfailback 0\n\tstate disabled\n\nct: 1000\n",
                Rules: "node-affinity: avoid\n\taffinity negative\n\tnodes a,b\n\tresources vm:100\n\tstrict 1\n\n"
                    + "resource-affinity: apart\n\taffinity negative\n\tresources vm:100,ct:1000\n\n"
                    + "node-affinity: off\n\tdisable\n\tnodes a\n\tresources ct:1000\n",
                Datacenter: "crs: ha=dynamic,ha-auto-rebalance=1,ha-auto-rebalance-hold-duration=6,"
                    + "ha-auto-rebalance-threshold=12.5\nmax_workers: 6\nha: shutdown_policy=migrate\n"),
            _nine);

        Assert.Equal(
            [
                new(_ct, ListedState.Started) { Failback = true, IsExemptFromBalancing = false },
                new(_vm, ListedState.Disabled) { Failback = false, IsExemptFromBalancing = true, Group = new("avoid") },
            ],
            config.Guests.Values);
        Assert.True(Assert.Single(config.Groups).Value is { Avoids: true, Restricted: true, Nodes.Count: 2 });
        Assert.Equal("strict apart ct:1000 vm:100", Assert.Single(config.Rules).Value.Describe());
        Assert.Equal(ShutdownPolicy.Migrate, config.ShutdownPolicy);
        Assert.True(config.Scheduling is { WeighsLoad: true, Balances: true, BalanceThreshold: 0.125, MaxWorkers: 6 });
        Assert.Equal(TimeSpan.FromMinutes(1), config.Scheduling.BalanceDelay);
        Assert.Empty(config.Unknown);
    }

    [Fact]
    public void Unknown_entries_are_listed_and_only_their_own_rule_is_left_out()
    {
        var config = HaParser.Parse(
            new(
                Resources: "vm: 100\n\tcolour red\n\tmax_restart 2\n\nct: 1000\n\tstate asleep\n\npod: 7\n\nvm: x\n",
                Rules: "node-affinity: new\n\tinvert 1\n\tnodes a\n\tresources vm:100\n\nzone-affinity: z\n\n: \n",
                Datacenter: "ha: shutdown_policy=7\ncrs: magic=1,ha=psychic\nmax_workers: 0\n"),
            _nine);

        Assert.Equal(10, config.Unknown.Count);
        Assert.Equal(new(), config.Scheduling);
        Assert.Equal((2, ListedState.Unknown), (config.Guests[_vm].MaxRestart, config.Guests[_ct].State));
        Assert.Empty(config.Groups);
        Assert.Contains("new", config.Unread);
        Assert.Null(config.ShutdownPolicy);
    }

    [Theory]
    [InlineData("migrate vm:100 b", nameof(HaRequest.Move))]
    [InlineData("relocate ct:1000 b", nameof(HaRequest.Move))]
    [InlineData("stop vm:100 0", nameof(HaRequest.Stop))]
    [InlineData("enable-node-maintenance b", nameof(HaRequest.Maintenance))]
    [InlineData("disable-node-maintenance b", nameof(HaRequest.Maintenance))]
    [InlineData("disarm-ha freeze", nameof(HaRequest.Disarm))]
    [InlineData("disarm-ha ignore", nameof(HaRequest.Disarm))]
    [InlineData("arm-ha", nameof(HaRequest.Arm))]
    [InlineData("stop vm:100 -1", nameof(HaRequest.Unknown))]
    [InlineData("disarm-ha later", nameof(HaRequest.Unknown))]
    [InlineData("migrate vm:100 b/c", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","sid":"vm:100","task":"migrate"}""", nameof(HaRequest.Move))]
    [InlineData("""{"node":"b","sid":"vm:100","task":"teleport"}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","sid":"vm:100","task":"migrate","after":5}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"sid":"vm:100","task":"migrate"}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","sid":"vm:100","task":1}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","options":[],"sid":"vm:100","task":"migrate"}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","options":{"vmid":"7"},"sid":"vm:100","task":"migrate"}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","options":{"a":"\t"},"sid":"vm:100","task":"migrate"}""", nameof(HaRequest.Unknown))]
    [InlineData("""{"node":"b","sid":"vm:1""", nameof(HaRequest.Unknown))]
    public void Every_verb_is_read(string line, string kind) =>
        Assert.Equal(kind, HaParser.Request(line).GetType().Name);

    [Fact]
    public void The_request_of_the_Migrate_dialog_keeps_its_options()
    {
        const string Line = """{"node":"b","options":{"with-conntrack-state":"1"},"sid":"vm:100","task":"migrate"}""";

        var move = Assert.IsType<HaRequest.Move>(HaParser.Request(Line));

        Assert.Equal("vm:100 b Migrate", $"{move.Id} {move.Target} {move.Kind}");
        Assert.Equal(["with-conntrack-state=1"], move.Options);
    }

    [Fact]
    public void No_damage_to_a_request_makes_the_reader_fail()
    {
        const string Line = """{"node":"b","options":{"a":"1","b":2},"sid":"vm:100","task":"migrate"}""";
        const string Letters = "{}[]\":,\\u0d8 1";
        var random = new Random(135);

        var requests = Enumerable.Range(0, 5000).Select(_ => HaParser.Request(
            Line.Remove(random.Next(1, Line.Length - 3), random.Next(4))
                .Insert(random.Next(1, Line.Length - 3), random.GetString(Letters, random.Next(4)))));

        Assert.Equal(["Move", "Unknown"], requests.Select(request => request.GetType().Name).Distinct().Order());
    }

    [Fact]
    public void The_panel_names_AkkaHa_and_the_unprotected_guests_of_each_node()
    {
        var (a, b, c) = (new NodeName("a"), new NodeName("b"), new NodeName("c"));
        ImmutableList<HaGuest> guests =
            [.. Enumerable.Range(100, 13).Select(n => new HaGuest(ResourceId.Vm(n), a, HaGuestState.Started, 1))];
        HaNode Node(NodeName name, HaAgentMode mode) => new(name, HaNodeState.Online, false, mode);
        ImmutableList<HaNode> nodes =
            [Node(a, HaAgentMode.Active), Node(b, HaAgentMode.Active), Node(c, HaAgentMode.Maintenance)];
        var status = new HaStatus(a, nodes, guests, null);

        var modes = status.Naming([.. guests.Skip(1).Select(guest => guest.Id)]).Nodes
            .Select(node => JsonNode.Parse(HaStatusFiles.Agent(node, default))!["mode"]!.ToString()).ToList();

        Assert.Matches("^active, UNPROTECTED vm:101 .* vm:110 and 2 more, AkkaHa$", modes[0]);
        Assert.Equal(["active, AkkaHa", "maintenance"], modes[1..]);
    }

    [Fact]
    public void Taking_a_stop_changes_only_its_own_lines()
    {
        var texts = new HaTexts(Guests, Queue: "stop ct:1000 0\narm-ha\nstop ct:1000 0\n");
        var step = new QueueStep([HaParser.Request(
            "stop ct:1000 0")], ImmutableSortedDictionary<ResourceId, ListedState>.Empty.Add(_ct, ListedState.Stopped));

        var after = HaEditor.After(texts, step)!;

        Assert.Equal("arm-ha\nstop ct:1000 0\n", after.Queue);
        Assert.Equal(
            "vm: 100\n\tgroup web\n\tmax_restart 3\n\nct: 1000\n\tstate stopped\n\tcomment state\n", after.Resources);
        Assert.Null(HaEditor.After(texts with { Queue = "arm-ha\n" }, step));
    }

    [Fact]
    public void Groups_become_rules_with_the_same_meaning_even_if_the_conversion_is_interrupted()
    {
        var texts = new HaTexts(Guests, Groups);
        var before = HaParser.Parse(texts, _nine);
        var converted = HaEditor.WithoutGroups(texts);
        var after = HaParser.Parse(converted, _nine);

        Assert.Equal("a=0 b=1 c=2 restricted", before.Groups[new("web")].Describe());
        Assert.True(HaConfig.HaveSameNodes(before.Groups[new("web")], Assert.Single(after.Groups).Value));
        Assert.Equal(before.Guests[_vm] with { Group = new("ha-group-web"), Failback = false }, after.Guests[_vm]);
        Assert.Equal((true, false), (before.HasOldGroups, after.HasOldGroups));
        Assert.Equal(converted, HaEditor.WithoutGroups(texts with { Rules = converted.Rules }));
        Assert.Equal(converted, HaEditor.WithoutGroups(converted with { Groups = Groups }));
    }

    [Fact]
    public void A_guest_leaves_its_node_rule_before_it_joins_another()
    {
        const string Rules = "node-affinity: one\n\tnodes a\n\tresources vm:100\n\n";
        const string Moved = "node-affinity: two\n\tnodes a:9,b\n\tresources vm:100,ct:1000\n\n"
            + "resource-affinity: apart\n\taffinity negative\n\tresources vm:101,vm:102\n";

        Assert.Equal(
            [
                "rules remove one",
                "add ct:1000 --state stopped --failback 0",
                "rules add node-affinity two --resources ct:1000,vm:100 --nodes a:2,b:1 --strict 0",
                "rules add resource-affinity apart --resources vm:101,vm:102 --affinity negative",
            ],
            Calls(new("vm: 100\n", Rules: Rules), new(
                "vm: 100\nct: 1000\n\tstate stopped\n\tfailback 0\n", Rules: Moved), _nine));
    }

    [Fact]
    public void Proxmox_8_gets_groups()
    {
        var (plain, grouped) =
            (new HaTexts("vm: 100\n"), new HaTexts("vm: 100\n\tgroup web\n", "group: web\n\tnodes a\n"));

        Assert.Equal(
            ["groupadd web --nodes a:1 --restricted 0 --nofailback 0", "set vm:100 --group web"],
            Calls(plain, grouped, new(HasRules: false)));
        Assert.Equal(["set vm:100 --delete group", "groupremove web"], Calls(grouped, plain, new(HasRules: false)));
    }

    private static IEnumerable<string> Calls(HaTexts present, HaTexts wanted, HaFeatures features) =>
        new HaManagerCalls(HaParser.Parse(present, features), HaParser.Parse(wanted, features)).All
            .Select(arguments => string.Join(' ', arguments));
}
