using System.Text;
using AkkaHa.Cli.Commands.Pacemaker;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Pacemaker;
using static AkkaHa.Cli.Tests.Commands.Pacemaker.CibBuilder;

namespace AkkaHa.Cli.Tests.Commands.Pacemaker;

/// <summary>The guests a, b and c become vm:1, vm:2 and vm:3.</summary>
public sealed class ImportTests
{
    private readonly CibBuilder _cib = new();

    [Theory]
    [InlineData("", "", null)]
    [InlineData("h1=100", "", "h1=1 h2=2 h3=2 failback")]
    [InlineData("h1=INFINITY h2=50", "", "h1=1 h2=2 h3=3 failback")]
    [InlineData("h2=100", "", "h1=2 h2=1 h3=2")]
    [InlineData("h3=-INFINITY h3=INFINITY", "", "avoid h3 restricted")]
    [InlineData("h3=-5 h1=10", "", "h1=1 h2=2 restricted failback")]
    [InlineData("h1=0 h2=0", "symmetric-cluster=false", "h1=1 h2=1 restricted")]
    public void Locations_become_a_group_that_does_not_move_the_guest_off_h1(
        string scores, string options, string? expected)
    {
        _cib.Guests("a").Options($"cluster-name=x|{options}".TrimEnd('|'));
        foreach (var pair in scores.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('=')))
            _cib.Location("a", pair[0], pair[1]);

        Assert.Equal(expected, GroupOfFirst());
    }

    [Fact]
    public void A_guest_that_is_stickier_than_its_preference_does_not_fail_back()
    {
        _cib.Guests("a").Location("a", "h1", "100")
            .Add("rsc_defaults", Set("meta_attributes", "resource-stickiness=100"));

        Assert.Equal("h1=1 h2=2 h3=2", GroupOfFirst());
    }

    [Theory]
    [InlineData("rsc='a'")]
    [InlineData("rsc='all'")]
    [InlineData("rsc-pattern='^[[:alpha:]]$'")]
    [InlineData("rsc-pattern='!^b'")]
    public void A_rule_on_the_node_name_applies_by_id_tag_or_pattern(string subject)
    {
        _cib.Guests("a").Add("tags", "<tag id='all'><obj_ref id='a'/></tag>").Add("constraints", $"""
            <rsc_location id='l' {subject}><rule score='-INFINITY'>
            <expression attribute='#uname' operation='ne' value='h1'/></rule></rsc_location>
            """);

        Assert.Equal("avoid h2 h3 restricted", GroupOfFirst());
    }

    [Fact]
    public void Colocations_groups_and_orders_become_rules_and_dependencies()
    {
        _cib.Add("resources", $"<group id='pair'>{Domain("a")}{Domain("b")}</group>{Domain("c", "priority=7")}")
            .Colocation("c", "pair", "-50").Add("constraints", "<rsc_order id='o' first='pair' then='c'/>");
        var (import, cib) = Import();

        Assert.Equal(
            ["soft apart vm:1 vm:3", "strict together vm:1 vm:2"], import.Rules.Select(rule => rule.Describe()));
        var defined = cib.Guests.Select(g => import.Apply(g, new(ResourceId.Vm(9), Guid.Empty, "", 1, 1, []), null));
        Assert.Equal(["0:", "0:vm:1", "7:vm:2"], defined.Select(g => $"{g.Priority}:{string.Join(' ', g.After)}"));
        Assert.Empty(import.Losses);
    }

    [Theory]
    [InlineData("<rsc_location id='x' rsc='a'><rule score='-1'><expression attribute='ping'/></rule></rsc_location>")]
    [InlineData("<rsc_colocation id='x' rsc='a' with-rsc='b' score='-INFINITY' node-attribute='rack'/>")]
    [InlineData("<rsc_colocation id='x' rsc='a' with-rsc='address' score='10'/>")]
    [InlineData("<rsc_order id='x' first='a' then='b' kind='Serialize'/>")]
    [InlineData("<rsc_order id='x' first='a' then='b' first-action='stop'/>")]
    public void A_constraint_that_cannot_be_expressed_is_listed_and_not_guessed(string constraint)
    {
        _cib.Guests("a", "b").Add("resources", Primitive("address", "ocf:heartbeat:IPaddr2"))
            .Add("constraints", constraint);
        var (import, cib) = Import();

        Assert.StartsWith("the constraint x:", Assert.Single(import.Losses), StringComparison.Ordinal);
        Assert.Empty(import.Rules);
        Assert.All(cib.Guests, guest => Assert.Null(import.GroupOf(guest, null)));
        Assert.Empty(cib.Guests.SelectMany(import.Predecessors));
    }

    [Fact]
    public void Exclusive_discovery_restricts_a_guest_to_those_nodes()
    {
        _cib.Guests("a").Add("constraints", """
            <rsc_location id='one' rsc='a' node='h1' score='0' resource-discovery='exclusive'/>
            <rsc_location id='two' rsc='a' node='h2' score='0' resource-discovery='exclusive'/>
            """);

        Assert.Equal("avoid h3 restricted", GroupOfFirst());
    }

    [Fact]
    public void Each_setting_is_taken_or_listed_without_its_value()
    {
        _cib.Add("resources", Domain("a", "allow-migrate=false|priority=1", "start_resources=true|future=hunter22")
                + Domain("b", "allow-migrate=true", "start_resources=true|autoset_utilization_cpu=false"))
            .Add("op_defaults", Set("meta_attributes", "on-fail=block"));

        Assert.Equal(
            [
                "the meta attribute 'allow-migrate' of a", "the parameter 'start_resources' of a, b",
                "the parameter 'future' of a", "on-fail=block for the monitor of a, b",
                "on-fail=block for the start of a, b", "on-fail=block for the stop of a, b",
            ],
            Import().Import.Losses.Select(loss => loss.Split(':')[0]));
    }

    [Theory]
    [InlineData("systemd:libvirtd", "", "", true)]
    [InlineData("ocf:heartbeat:Filesystem", "clone-max=3", "", true)]
    [InlineData("ocf:pacemaker:ping", "", "", true)]
    [InlineData("ocf:heartbeat:Filesystem", "clone-max=2", "", false)]
    [InlineData("ocf:heartbeat:Filesystem", "", "<rsc_location id='l' rsc='all' node='h3' score='-INFINITY'/>", false)]
    [InlineData("ocf:heartbeat:Filesystem", "", "<rsc_order id='d' first='mirror' then='all'/>", false)]
    [InlineData("ocf:linbit:drbd", "promotable=true", "", false)]
    [InlineData("ocf:heartbeat:IPaddr2", "", "", false)]
    public void A_guest_is_taken_if_it_is_tied_only_to_what_every_host_provides(
        string agent, string meta, string constraint, bool isTaken)
    {
        _cib.Add("resources", $"""
            {Domain("a", "target-role=Stopped")}
            <clone id='all'>{Set("meta_attributes", meta)}{Primitive("service", agent)}</clone>
            <master id='mirror'>{Primitive("drbd", "ocf:linbit:drbd")}</master>
            """).Colocation("a", "all", "INFINITY")
            .Add("constraints", $"<rsc_order id='o' first='all' then='a'/>{constraint}");
        var cib = _cib.Cib;

        var judged = GuestImport.Judge(cib, [new(cib.Guests.Single(), new(new("h1"), "a", null))], _ => null);

        Assert.Equal(isTaken, judged[0].Obstacle is null);
        Assert.Equal(isTaken, !Import().Import.Losses.Any());
    }

    [Fact]
    public void The_drain_is_stopped_before_each_service_that_guests_use()
    {
        _cib.Add("resources", $"""
            <clone id='fs'><group id='g'>{Primitive("dlm", "ocf:pacemaker:controld")}
            {Primitive("gfs", "ocf:heartbeat:Filesystem")}</group></clone>
            <clone id='net'>{Primitive("ping", "ocf:pacemaker:ping")}</clone>
            {Primitive("moves", "ocf:heartbeat:Filesystem")}
            """);

        var order = Assert.Single(new HostServices(_cib.Cib).Drain().Descendants("rsc_order"));

        Assert.Equal(("fs", "akkaha-drain-clone"), (order.Attribute("first")?.Value, order.Attribute("then")?.Value));
    }

    [Fact]
    public void Values_come_from_the_resource_then_its_template_then_its_group_then_the_defaults()
    {
        _cib.Add("rsc_defaults", Set("meta_attributes", "w=4|x=4|y=4|z=4")).Add("resources", $"""
            <template id='t' class='ocf' provider='heartbeat' type='VirtualDomain'>{Set("meta_attributes", "w=2|x=2")}
            <operations><op name='stop' timeout='10min'/></operations></template>
            <group id='g'>{Set("meta_attributes", "w=3|x=3|y=3")}
            <primitive id='a' template='t'>{Set("meta_attributes", "w=1")}</primitive></group>
            """);
        var guest = Assert.Single(_cib.Cib.Guests);

        Assert.Equal("1234", string.Concat("wxyz".Select(name => guest.Meta[$"{name}"])));
        Assert.Equal(TimeSpan.FromMinutes(10), guest.Operation("stop").Duration("timeout"));
    }

    [Fact]
    public void Devices_keep_their_agents_plugs_and_levels_and_their_secrets_go_into_files()
    {
        _cib.Bmcs().Device("pdu", "fence_apc_snmp", "ip=pdu|community=lrm://|action=reboot|pcmk_host_map=h1:4;h2:5")
            .Device("dump", "fence_kdump", "").Add("fencing-topology", """
                <fencing-level target='h1' index='3' devices='pdu'/>
                <fencing-level target='h1' index='2' devices='bmc1'/>
                <fencing-level target-pattern='h[12]' index='1' devices='dump'/>
                """);
        var import = new FenceImport(_cib.Cib, name => new(name), new HashSet<NodeName> { new("h3") });

        var change = import.Change(new(5, "# present"), "/secrets", path => $"from {path}");

        Assert.Equal(
            """
            # present
            akkaha.fencing.devices.bmc1 {
              type = agent, agent = "fence_ipmilan"
              parameters { "ip" = "10.0.9.1" }
              secret-files { "password" = "/secrets/bmc1-password" }
            }
            akkaha.fencing.devices.pdu {
              type = agent, agent = "fence_apc_snmp"
              parameters { "ip" = "pdu" }
              secret-files { "community" = "/secrets/pdu-community" }
              plugs { "h1" = "4" }
            }
            akkaha.fencing.nodes.h1 = [[bmc1], [pdu]]

            """,
            change.Text);
        Assert.Equal(
            ["hunter22", "from /var/lib/pacemaker/lrm/secrets/pdu/community"],
            change.Secrets.Select(file => Encoding.UTF8.GetString([.. file.Content])));
        Assert.Equal(["the fence device dump: fence_kdump does not prove that a host is off"], import.Losses);
    }

    [Fact]
    public void A_domain_belongs_to_Pacemaker_until_its_resource_is_unmanaged()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, "<domain><name>web</name></domain>");
        Cib With(string meta) =>
            new CibBuilder()
                .Add("resources", Primitive("vm", "ocf:heartbeat:VirtualDomain", $"config={file}", meta)).Cib;

        string?[] owners =
        [
            PacemakerHost.ResourceOf("web", With("")), PacemakerHost.ResourceOf("db", With("")),
            PacemakerHost.ResourceOf("web", With("is-managed=false")),
        ];

        File.Delete(file);
        Assert.Equal(new[] { "vm", null, null }, owners);
    }

    [Fact]
    public void A_damaged_CIB_is_not_quoted() => Assert.DoesNotContain(
        "hunter22", Assert.Throws<FormatException>(() => Cib.Parse("<cib><hunter22></cib>")).ToString(),
        StringComparison.Ordinal);

    private (PlacementImport Import, Cib Cib) Import()
    {
        var cib = _cib.Cib;
        var ids = cib.Guests.ToDictionary(guest => guest.Id, guest => ResourceId.Vm(guest.Id[0] - 'a' + 1));
        return (new(cib, ids, name => new(name)), cib);
    }

    private string? GroupOfFirst()
    {
        var (import, cib) = Import();
        return import.GroupOf(cib.Guests.First(), new("h1"))?.Describe();
    }
}
