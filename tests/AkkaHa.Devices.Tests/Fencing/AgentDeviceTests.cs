using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Fencing;

[Requires("ipmi_sim", "ipmitool", "fence_ipmilan", "snmpd")]
public sealed class AgentDeviceTests
{
    private static readonly FenceTiming Patient = new() { Deadline = TimeSpan.FromSeconds(40), CallTimeout = TimeSpan.FromSeconds(25) };

    private static AgentDevice Ipmilan(
        LabPower lab, FenceTiming? timing = null, string? passwordFile = null, string address = "127.0.0.1")
    {
        var parameters = new Dictionary<string, string>
        {
            ["ip"] = address,
            ["ipport"] = lab.Bmc.Port.ToString(),
            ["username"] = "admin",
            ["lanplus"] = "1",
            ["cipher"] = "3",
            ["power_wait"] = "0",
            ["power_timeout"] = "4",
        };
        return new AgentDevice(
            new AgentSettings("bmc", "fence_ipmilan", parameters)
            {
                SecretFiles = new Dictionary<string, string> { ["password"] = passwordFile ?? lab.Bmc.PasswordFile },
                Timing = timing ?? Patient,
            }, Real.Tools, Real.Time);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task fence_ipmilan_switches_a_machine_off_and_on(string address)
    {
        await using var lab = await LabPower.StartAsync(address);
        var device = Ipmilan(lab, address: address);
        Assert.Empty(await device.CheckAsync([Real.Pve1]));
        Assert.Equal(PowerState.On, (await device.StatusAsync(Real.Pve1)).State);
        var off = await device.OffAsync(Real.Pve1);
        Assert.True(off.IsProof, off.Detail);
        Assert.Equal(PowerState.Off, await lab.Machine.StatusAsync());
        Assert.True((await device.OnAsync(Real.Pve1)).IsVerified);
        Assert.Equal(PowerState.On, await lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task fence_ipmilan_against_a_BMC_that_lies_is_no_proof()
    {
        await using var lab = await LabPower.StartAsync();
        lab.Bmc.SetFault(BmcFault.Lies);
        var off = await Ipmilan(lab, Patient with { Retries = 0 }).OffAsync(Real.Pve1);
        Assert.True(off is { Verdict: FenceVerdict.Failed, IsProof: false }, off.Detail);
        Assert.Contains("pve1", off.Detail);
    }

    [Fact]
    public async Task fence_ipmilan_against_a_hanging_BMC_is_killed_in_time()
    {
        await using var lab = await LabPower.StartAsync();
        lab.Bmc.SetFault(BmcFault.Hangs);
        var off = await Ipmilan(lab, new FenceTiming { Deadline = TimeSpan.FromSeconds(3), CallTimeout = TimeSpan.FromSeconds(2), Retries = 0 }).OffAsync(Real.Pve1);
        Assert.Equal(FenceVerdict.Failed, off.Verdict);
        Assert.True(off.Elapsed < TimeSpan.FromSeconds(15));
        Assert.Contains("timed out after 2 s and was killed", off.Detail);
        lab.Bmc.SetFault(BmcFault.None);
    }

    [Fact]
    public async Task A_wrong_password_fails_with_the_agents_message_and_without_the_secret()
    {
        await using var lab = await LabPower.StartAsync();
        var wrong = lab.Folder.Write("wrong", "wr0ng-word\n");
        var reading = await Ipmilan(lab, passwordFile: wrong).StatusAsync(Real.Pve1);
        Assert.Equal(PowerState.Unknown, reading.State);
        Assert.Contains("Failed:", reading.Detail);
        Assert.DoesNotContain("wr0ng-word", reading.Detail);
    }

    [Fact]
    public async Task Unknown_and_missing_parameters_are_named_from_the_agents_metadata()
    {
        var device = new AgentDevice(
            new AgentSettings("pdu-a", "fence_apc_snmp", new Dictionary<string, string> { ["adress"] = "10.0.0.1" }), Real.Tools, Real.Time);
        var problems = await device.CheckAsync([Real.Pve1]);
        Assert.Contains(problems, problem => problem.Contains("pdu-a") && problem.Contains("no parameter 'adress'"));
        Assert.Contains(problems, problem => problem.Contains("requires the parameter 'ip'"));
        Assert.Contains(problems, problem => problem.Contains("no plug is configured for pve1"));
    }

    [Fact]
    public async Task A_missing_agent_is_named_with_its_package()
    {
        var device = new AgentDevice(new AgentSettings("x", "fence_nothing", new Dictionary<string, string>()), Real.Tools, Real.Time);
        Assert.Contains("apt-get install fence-agents", Assert.Single(await device.CheckAsync([Real.Pve1])));
        Assert.Equal(FenceVerdict.Failed, (await device.OffAsync(Real.Pve1)).Verdict);
    }

    [Theory]
    [InlineData("echo 'Status: OFF'; exit 2", PowerState.Off)]
    [InlineData("exit 2", PowerState.Off)]
    [InlineData("echo 'ERROR: cannot open file /etc/key' >&2; exit 2", PowerState.Unknown)]
    [InlineData("echo 'usage: fence_own [-h] --ip IP'; exit 2", PowerState.Unknown)]
    public async Task Exit_code_2_means_off_only_if_the_agent_reports_no_error(string script, PowerState state)
    {
        using var folder = new TempFolder();
        var agent = new AgentDevice(new AgentSettings("own", folder.Script("fence_own", script), new Dictionary<string, string>()), Real.Tools, Real.Time);
        Assert.Equal(state, (await agent.StatusAsync(Real.Pve1)).State);
        var off = await agent.OffAsync(Real.Pve1);
        Assert.True(off is { Verdict: FenceVerdict.Failed, IsProof: false }, off.Detail);
    }

    [Fact]
    public async Task An_action_among_the_parameters_does_not_turn_a_reading_into_an_order()
    {
        using var folder = new TempFolder();
        var settings = new AgentSettings("own", folder.Script("fence_own", $"cat >> {folder["told"]}"), new Dictionary<string, string> { ["action"] = "off" });

        await new AgentDevice(settings, Real.Tools, Real.Time).StatusAsync(Real.Pve1);

        Assert.Equal(["action=metadata", "action=status"], File.ReadLines(folder["told"]));
    }

    [Fact]
    public async Task A_node_that_first_reads_off_is_still_switched_if_it_then_reads_on()
    {
        // Like the ClusterLabs agents, it reads the state first. A BMC that has just restarted reads off for a few
        // seconds.
        using var folder = new TempFolder();
        var agent = folder.Script("fence_own", $"""
            read action
            echo "$action" >> {folder["calls"]}
            if [ -e {folder["off"]} ] || [ $(grep -c . {folder["calls"]}) -lt 4 ]; then state=OFF; else state=ON; fi
            case $action$state in
              action=statusOFF) echo Status: OFF; exit 2;;
              action=statusON) echo Status: ON;;
              action=offOFF) echo Success: Already OFF;;
              action=offON) touch {folder["off"]}; echo Success: Powered OFF;;
              *) exit 1;;
            esac
            """);

        var off = await new AgentDevice(new AgentSettings("own", agent, new Dictionary<string, string>()) { ProvesOff = true }, Real.Tools, Real.Time).OffAsync(Real.Pve1);

        Assert.True(off.IsProof, off.Detail);
        Assert.True(File.Exists(folder["off"]), File.ReadAllText(folder["calls"]));
    }

    [Theory]
    [InlineData("fence_crosslink")]
    [InlineData("fence_cisco_mds")]
    [InlineData("/usr/sbin/fence_compute")]
    [InlineData("fence_evacuate.py")]
    [InlineData("fence_ifmib")]
    public void Agents_that_isolate_infer_or_delegate_prove_nothing(string agent) =>
        Assert.False(new AgentDevice(new AgentSettings("d", agent, new Dictionary<string, string>()), Real.Tools, Real.Time).ProvesOff);

    [Theory]
    [InlineData("fence_apc_snmp", false)]
    [InlineData("fence_of_my_own", false)]
    [InlineData("/usr/sbin/fence_ipmilan", true)]
    [InlineData("fence_redfish", true)]
    public void Only_the_agents_of_BMCs_read_the_machine_itself_and_all_others_may_switch_an_outlet(string agent, bool isOfBmc)
    {
        IFenceDevice device = new AgentDevice(new AgentSettings("d", agent, new Dictionary<string, string>()), Real.Tools, Real.Time);

        Assert.Equal((isOfBmc, !isOfBmc), (device.ReadsMachine, device.MayBeOutlet));
    }

    [Theory]
    [InlineData("missing_as_off")]
    [InlineData("missing-as-off")]
    public void An_agent_that_reports_a_missing_outlet_as_off_proves_nothing(string parameter) =>
        Assert.False(new AgentDevice(new AgentSettings("d", "fence_hpblade", new Dictionary<string, string> { [parameter] = "1" }), Real.Tools, Real.Time).ProvesOff);

    [Fact]
    public async Task An_unknown_agent_that_declares_fabric_fencing_proves_nothing()
    {
        using var folder = new TempFolder();
        var script = folder.Script("fence_my_switch", """
            read action
            [ "$action" = action=metadata ] && echo '<resource-agent><parameters/><actions><action name="on" automatic="1"/><action name="off"/><action name="status"/></actions></resource-agent>' && exit
            exit 0
            """);
        var agent = new AgentDevice(new AgentSettings("own", script, new Dictionary<string, string>()), Real.Tools, Real.Time);
        Assert.Empty(await agent.CheckAsync([Real.Pve1]));
        Assert.False(agent.ProvesOff);
    }

    [Fact]
    public async Task An_SNMP_agent_with_a_password_but_no_community_is_reported()
    {
        using var folder = new TempFolder();
        var secret = folder.Write("secret", "hush\n");
        AgentDevice Of(string key, string version) => new(
            new AgentSettings("pdu-a", "fence_apc_snmp", new Dictionary<string, string> { ["ip"] = "127.0.0.1", ["plug"] = "1", ["snmp_version"] = version })
            {
                SecretFiles = new Dictionary<string, string> { [key] = secret },
            }, Real.Tools, Real.Time);
        Assert.Contains("secret-files.community", Assert.Single(await Of("password", "1").CheckAsync([Real.Pve1])), StringComparison.Ordinal);
        Assert.Empty(await Of("community", "1").CheckAsync([Real.Pve1]));
        Assert.Empty(await Of("password", "3").CheckAsync([Real.Pve1]));
    }

    [Fact]
    public void Agents_that_do_not_read_power_prove_nothing_unless_configured_to()
    {
        AgentDevice Of(string agent, bool? proves = null) =>
            new(new AgentSettings("d", agent, new Dictionary<string, string>()) { ProvesOff = proves }, Real.Tools, Real.Time);
        Assert.False(Of("fence_scsi").ProvesOff);
        Assert.False(Of("/usr/sbin/fence_dummy").ProvesOff);
        Assert.True(Of("fence_scsi", true).ProvesOff);
        Assert.True(Of("fence_idrac").ProvesOff);
        Assert.False(Of("fence_idrac", false).ProvesOff);
    }

    [Fact]
    public async Task fence_apc_snmp_switches_an_outlet_and_a_stuck_one_is_no_proof()
    {
        await using var pdu = new SnmpPdu();
        var device = await pdu.DeviceAsync("pdu-a", (Real.Pve1, 3), (new NodeName("pve2"), 4));
        Assert.Empty(await device.CheckAsync([Real.Pve1]));

        var off = await device.OffAsync(Real.Pve1);
        Assert.True(off.IsProof, off.Detail);
        Assert.Equal((true, false), (pdu.IsOff(3), pdu.IsOff(4)));
        Assert.True((await device.OnAsync(Real.Pve1)).IsVerified);

        pdu.Stick(4);
        var stuck = await device.OffAsync(new NodeName("pve2"));
        Assert.True(stuck is { Verdict: FenceVerdict.Failed, IsProof: false }, stuck.Detail);
        Assert.DoesNotContain(SnmpPdu.Community, stuck.Detail);
    }
}
