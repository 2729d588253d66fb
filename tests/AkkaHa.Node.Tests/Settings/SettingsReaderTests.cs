using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Fencing.Exec;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Manual;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Fencing.Ssh;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class SettingsReaderTests : IDisposable
{
    private const string Good = """
        akkaha {
          node = pve1
          data-directory = /var/lib/akkaha
          nodes {
            pve1 { address = "10.0.0.1:4400" }
            pve2 { address = "10.0.0.2:4400", votes = 1 }
            pve3 { address = "10.0.0.3:4401", votes = 0 }
          }
          fencing {
            devices {
              bmc1 { type = ipmi, host = "10.0.1.1", user = admin, password-file = /etc/akkaha/bmc1, timeout = 7s }
              script { type = exec, command = ["/usr/local/bin/power", "-v"], proves-off = on }
            }
            nodes { pve1 = [[bmc1], [bmc1, script]] }
          }
        }
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-settings").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("on", true)]
    [InlineData("true", true)]
    [InlineData("scope", true)]
    [InlineData("off", false)]
    public void Each_released_value_of_the_guard_for_Proxmox_is_read(string value, bool isOn) =>
        Assert.Equal(
            new ProxmoxOptions(isOn, "ha"),
            Read($"{Good}\nakkaha.hypervisor.proxmox.hookscript = {value}").ForDrivers.Options<ProxmoxOptions>());

    [Fact]
    public void A_complete_file_is_read_with_the_defaults_for_the_rest()
    {
        var settings = Read(Good);

        Assert.Equal(new NodeName("pve1"), settings.Node);
        Assert.Equal(["pve1", "pve2"], settings.Voters.Select(v => v.Value));
        Assert.Equal(4401, settings.Nodes[new NodeName("pve3")].Port);
        Assert.Equal(TimeSpan.FromSeconds(2), settings.Timing.StableAfter);
        Assert.Equal(Devices.Linux.Host.HostFacts.GuestMemoryMib(), settings.GuestMemoryMib);
        Assert.Equal(Devices.Linux.Host.HostFacts.Accelerator, settings.Accelerator);
        Assert.Equal("qemu", settings.Hypervisor.Type);
        Assert.Equal([["bmc1"], ["bmc1", "script"]], settings.FenceLevels[new NodeName("pve1")].Select(l => l.ToArray()));
        Assert.True(Assert.IsType<ExecSettings>(settings.FenceDevices["script"]).ProvesOff);
        Assert.Equal(TimeSpan.FromSeconds(7), Assert.IsType<IpmiSettings>(settings.FenceDevices["bmc1"]).Timing.Deadline);
    }

    [Theory]
    [InlineData("", 3)]
    [InlineData("downtime = 100ms", null)]
    [InlineData("downtime = 100ms, max-downtime = 9s", 9)]
    public void A_downtime_that_was_set_alone_does_not_grow(string keys, int? seconds) => Assert.Equal(
        seconds, Read($"{Good}\nakkaha.hypervisor.migration {{ {keys} }}").Hypervisor.Migration.MaxDowntime?.Seconds);

    [Theory]
    [InlineData("", 3, true)]
    [InlineData(", cipher = auto", 3, true)]
    [InlineData(", cipher = 17", 17, false)]
    public void The_cipher_of_a_BMC_is_detected_unless_it_is_set(string key, int first, bool detects)
    {
        var settings = Read(Good.Replace("timeout = 7s", "timeout = 7s" + key, StringComparison.Ordinal));

        var bmc = Assert.IsType<IpmiSettings>(settings.FenceDevices["bmc1"]);
        Assert.Equal(first, bmc.Cipher);
        Assert.Equal(detects, bmc.DetectsCipher);
    }

    [Theory]
    [InlineData("host = \"10.0.1.1\"")]
    [InlineData("host = \" 10.0.1.1:623 \"")]
    [InlineData("host = \"::ffff:10.0.1.1\"")]
    [InlineData("host = \"[::ffff:10.0.1.1]\", port = 623")]
    public void One_BMC_address_for_two_nodes_is_refused_however_it_is_written(string host)
    {
        var wrong = Assert.Throws<SettingsException>(() => Read($$"""
            {{Good}}
            akkaha.fencing { devices.bmc2 { type = ipmi, {{host}}, user = admin, password-file = /etc/akkaha/bmc2 }, nodes.pve2 = [[bmc2]] }
            """));
        Assert.Contains(
            "pve1 (device bmc1) and pve2 (device bmc2) have the same fence address, 10.0.1.1",
            wrong.Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("type = ipmi, host = \"10.0.1.1\", port = 6231, user = admin, password-file = /etc/akkaha/bmc2", null)]
    [InlineData(
        "type = agent, agent = fence_redfish, parameters { ip = \"10.0.1.1\" }", "have the same fence address")]
    [InlineData("type = agent, agent = fence_apc, parameters { ip = \"10.0.1.9\" }, plugs { pve2 = 4, pve3 = 5 }", null)]
    [InlineData("type = agent, agent = fence_apc, parameters { ip = \"10.0.1.9\" }, plugs { pve2 = 4, pve3 = 04 }", "10.0.1.9 plug 4")]
    [InlineData(
        "type = agent, agent = fence_ipmilan, parameters { ip = \"10.0.1.9\" }", "have the same fence address")]
    [InlineData(
        "type = agent, agent = fence_ipmilan, parameters { ip = \"10.0.1.9\" }, plugs { pve2 = 4, pve3 = 5 }",
        "have the same fence address")]
    [InlineData("type = agent, agent = fence_ipmilan, parameters { port_as_ip = 1 }, plugs { pve2 = \"10.0.1.2\", pve3 = \"10.0.1.3\" }", null)]
    [InlineData(
        "type = agent, agent = fence_ipmilan, parameters { port_as_ip = 1 }, plugs { pve2 = \"10.0.1.1\", "
        + "pve3 = \"10.0.1.3\" }",
        "have the same fence address")]
    public void Outlets_and_forwarded_ports_may_share_an_address(string device, string? problem)
    {
        var file = $$"""
            {{Good}}
            akkaha.fencing { devices.second { {{device}} }, nodes { pve2 = [[second]]{{(device.Contains("ipmi,", StringComparison.Ordinal) ? "" : ", pve3 = [[second]]")}} } }
            """;
        if (problem is null)
            Assert.NotEmpty(Read(file).FenceLevels);
        else
            Assert.Contains(problem, Assert.Throws<SettingsException>(() => Read(file)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_BMC_under_a_name_and_an_address_is_found_by_looking_the_name_up()
    {
        var settings = Read($$"""
            {{Good}}
            akkaha.fencing {
              devices { bmc1.host = "127.0.0.1", bmc2 { type = ipmi, host = "LocalHost.", user = admin, password-file = /etc/akkaha/bmc2 } }
              nodes.pve2 = [[bmc2]]
            }
            """);
        Assert.Contains(
            "have the same fence address, 127.0.0.1",
            await DeviceFactory.FenceAddressClashAsync(settings),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_API_has_a_socket_unless_it_is_disabled()
    {
        Assert.Equal("/run/akkaha/api.sock", Read(Good).Api.Socket);
        Assert.Null(Read(Good + "\nakkaha.api.socket = \"\"").Api.Socket);
        Assert.Contains(
            "akkaha.api.socket is 'api.sock'; expected an absolute path",
            Assert.Throws<SettingsException>(
                () => Read(Good + "\nakkaha.api.socket = api.sock")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Alerts_must_name_existing_event_kinds()
    {
        Assert.Contains("split-brain", Read(Good).Alerts!.Events);
        var wrong = Assert.Throws<SettingsException>(() => Read($"{Good}\nakkaha.alerts.events = [split-brian]"));
        Assert.Contains(
            "akkaha.alerts.events contains the unknown event kind split-brian",
            wrong.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_default_resolver_is_vote_majority_and_any_other_raises_a_warning()
    {
        Assert.Equal(QuorumSettings.VoteMajority, Read(Good).Quorum.Resolver);
        Assert.Null(Read(Good).Quorum.Warning);
        foreach (var strategy in QuorumSettings.RuntimeStrategies)
        {
            var quorum = Read($"{Good}\nakkaha.quorum {{ resolver = {strategy}, lease-class = \"Some.Lease, Some\" }}").Quorum;
            Assert.StartsWith($"akkaha.quorum.resolver is {strategy}:", quorum.Warning, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_run_directory_is_normalized_for_all_its_users() =>
        Assert.Equal("/run/akkaha", Read(Good + "\nakkaha.hypervisor.run-directory = \"/run//akkaha/\"").Hypervisor.RunDirectory);

    [Fact]
    public void An_arbiter_votes_and_is_marked_as_an_arbiter()
    {
        var settings = Read(Good.Replace("votes = 0", "role = arbiter", StringComparison.Ordinal));

        Assert.Equal(["pve1", "pve2", "pve3"], settings.Voters.Select(v => v.Value));
        Assert.Equal(["pve3"], settings.Arbiters.Select(v => v.Value));
    }

    [Fact]
    public void Nodes_with_a_second_address_have_two_links_and_migrations_a_network_of_their_own()
    {
        Assert.Null(Read(Good).Network.Links(Read(Good).Self, Read(Good).Nodes.Values));
        Assert.Equal("10.0.0.1", Read(Good).Network.MigrationHost(Read(Good).Self));

        var settings = Read(Good
            .Replace("\"10.0.0.1:4400\"", "\"10.0.0.1:4400\", second-address = \"10.0.1.1\"", StringComparison.Ordinal)
            .Replace("\"10.0.0.2:4400\"", "\"10.0.0.2:4400\", second-address = \"10.0.1.2\"", StringComparison.Ordinal) + "\nakkaha.network.migration = \"127.0.0.0/8\"");
        var links = settings.Network.Links(settings.Self, settings.Nodes.Values)!;

        Assert.Equal(("10.0.0.1", "10.0.1.1"), (links.Self.First.ToString(), links.Self.Second.ToString()));
        var peer = Assert.Single(links.Peers);
        Assert.Equal(("pve2", "10.0.0.2", "10.0.1.2"), (peer.Key.Value, peer.Value.First.ToString(), peer.Value.Second.ToString()));
        Assert.StartsWith("127.", settings.Network.MigrationHost(settings.Self), StringComparison.Ordinal);
        var nowhere = settings.Network with { Migration = "203.0.113.0/24" };
        Assert.Contains("no interface of this host has an address there", Assert.Throws<InvalidOperationException>(() => nowhere.MigrationHost(settings.Self)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_example_configuration_is_valid()
    {
        var certificate = Path.Combine(_folder, "pve1.p12");
        SecretFile.Write(certificate, [1]);
        var text = File.ReadAllText(Path.Combine(Root(), "config", "node.conf"));

        var settings = Read(text.Replace("/etc/akkaha/secrets/pve1.p12", certificate, StringComparison.Ordinal));

        Assert.Equal(3, settings.Voters.Count);
        Assert.Equal("/etc/akkaha/ca.pem", settings.Tls?.Authority);
        Assert.True(settings.ForDrivers.EncryptsMigrations);
    }

    [Theory]
    [InlineData("fast.conf", 2.5, 7)]
    [InlineData("patient.conf", 11, 20)]
    public void A_bundled_timing_profile_is_valid_when_included(string file, double decidedSeconds, double leaseSeconds)
    {
        File.Copy(Path.Combine(Root(), "config", file), Path.Combine(_folder, file));

        var settings = Read($"include \"{file}\"\n{Good}\nakkaha.watchdog.device = /dev/watchdog");

        var timing = settings.Timing;
        Assert.Equal(decidedSeconds, (timing.HeartbeatInterval + timing.AcceptablePause + timing.StableAfter).TotalSeconds);
        Assert.Equal(leaseSeconds, settings.Lease.NodeTtl.TotalSeconds);
    }

    [Theory]
    [InlineData("node = pve1", "node = pve9", "akkaha.node is pve9, which is not in akkaha.nodes (pve1, pve2, pve3)")]
    [InlineData("data-directory = /var/lib/akkaha", "", "akkaha.data-directory is missing; expected a text")]
    [InlineData("10.0.0.1:4400", "10.0.0.1", "akkaha.nodes.pve1.address is '10.0.0.1'; expected HOST:PORT with a port from 1 to 65535")]
    [InlineData("10.0.0.1:4400", "10.0.0.2:4400", "gives pve1 and pve2 the same address 10.0.0.2:4400")]
    [InlineData(
        "votes = 1", "votes = 0, role = arbiter", "akkaha.nodes.pve2.votes is 0, but an arbiter must have a vote")]
    [InlineData("votes = 1", "role = judge", "akkaha.nodes.pve2.role is 'judge'; expected node or arbiter")]
    [InlineData("fencing {", "quorum.resolver = keep-calm\nfencing {", "akkaha.quorum.resolver is 'keep-calm'; expected vote-majority or static-quorum")]
    [InlineData("fencing {", "quorum.resolver = lease-majority\nfencing {", "akkaha.quorum.lease-class must not be empty")]
    [InlineData(
        "fencing {",
        "hypervisor.run-directory = run\nfencing {",
        "akkaha.hypervisor.run-directory is 'run'; expected an absolute path")]
    [InlineData("votes = 1", "votes = 2", "akkaha.nodes.pve2.votes is 2; expected a whole number from 0 to 1")]
    [InlineData(
        "[[bmc1], [bmc1, script]]", "[[bmc7]]", "names the device 'bmc7', which is not in akkaha.fencing.devices")]
    [InlineData(
        "nodes { pve1 = [[",
        "nodes { pve8 = [[",
        "akkaha.fencing.nodes.pve8 names a node that is not in akkaha.nodes")]
    [InlineData(
        "type = ipmi",
        "type = ipmy",
        "akkaha.fencing.devices.bmc1.type is 'ipmy'; expected ipmi or redfish or agent or sbd or ssh or exec or manual")]
    [InlineData("\"10.0.0.1:4400\"", "\"10.0.0.1:4400\", second-address = somewhere", "akkaha.nodes.pve1.second-address is 'somewhere'; expected an address on the second link")]
    [InlineData(
        "\"10.0.0.1:4400\"",
        "\"pve1:4400\", second-address = \"10.0.1.1\"",
        "akkaha.nodes.pve1.address is the host name 'pve1'; with a second-address it must be an IP address")]
    [InlineData("\"10.0.0.1:4400\"", "\"10.0.0.1:4400\", second-address = \"10.0.0.1\"", "akkaha.nodes.pve1.second-address is 10.0.0.1; expected another address")]
    [InlineData("fencing {", "network.migration = fast\nfencing {", "akkaha.network.migration is 'fast'; expected cluster, an address of this node, or a network such as 10.0.2.0/24")]
    [InlineData("fencing {", "network.cluster.link-timeout = 3s\nfencing {", "akkaha.network.cluster.link-timeout is not shorter than akkaha.timing.acceptable-pause")]
    [InlineData(
        "timeout = 7s",
        "timeout = soon",
        "akkaha.fencing.devices.bmc1.timeout is invalid; expected a duration such as 500ms or 2s")]
    public void An_error_names_the_file_the_key_and_the_expected_value(string right, string wrong, string message)
    {
        var error = Assert.Throws<SettingsException>(() => Read(Good.Replace(right, wrong, StringComparison.Ordinal)));

        Assert.StartsWith(Path.Combine(_folder, "node.conf"), error.Message, StringComparison.Ordinal);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_kind_of_fence_device_is_read()
    {
        var settings = Read(Good + """

            akkaha.fencing {
              devices {
                pdu { type = agent, agent = fence_apc_snmp, parameters { ip = "10.0.1.9", snmp_version = 1 }, secret-files { password = /etc/akkaha/pdu }, plugs { pve2 = "4" }, call-timeout = 9s }
                poison { type = sbd, disks = [/dev/sdx, /dev/sdy, /dev/sdz], command = reset, io-timeout = 2s }
                poison.delay = 4s
                shell { type = ssh, key-file = /etc/akkaha/key, hosts { pve1 = "10.0.0.1" } }
                bmc { type = ipmi, host = "10.0.1.2", user = fence, password-file = /etc/akkaha/bmc, packet-retries = 5 }
                staff { type = manual }
              }
              nodes { pve2 = [[pdu], [poison, shell], [staff]] }
            }
            """);

        var agent = Assert.IsType<AgentSettings>(settings.FenceDevices["pdu"]);
        Assert.Equal(("fence_apc_snmp", "1", "/etc/akkaha/pdu", "4"), (agent.Agent, agent.Parameters["snmp_version"], agent.SecretFiles["password"], agent.Plugs[new NodeName("pve2")]));
        Assert.Equal(TimeSpan.FromSeconds(9), agent.Timing.CallTimeout);
        var sbd = Assert.IsType<SbdSettings>(settings.FenceDevices["poison"]);
        Assert.Equal((SbdCommand.Reset, 2, new NodeName("pve1")), (sbd.FenceCommand, sbd.Majority, sbd.Self));
        Assert.Equal(TimeSpan.FromSeconds(4), sbd.Timing.Delay);
        Assert.Equal("10.0.0.1", Assert.IsType<SshSettings>(settings.FenceDevices["shell"]).Hosts[new NodeName("pve1")]);
        Assert.Equal(5, Assert.IsType<IpmiSettings>(settings.FenceDevices["bmc"]).PacketRetries);
        Assert.IsType<ManualSettings>(settings.FenceDevices["staff"]);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("akkaha.hypervisor.qemu.cpu = EPYC", "EPYC")]
    public void The_CPU_of_new_guests_is_automatic_or_named(string line, string? model) =>
        Assert.Equal(model, Read($"{Good}\n{line}").ForDrivers.Options<QemuDriverOptions>().Cpu);

    [Fact]
    public void Power_on_after_fencing_is_set_globally_or_per_node()
    {
        Assert.Contains(new NodeName("pve1"), Read(Good).SwitchedOnAgain);
        Assert.Empty(Read(Good + "\nakkaha.fencing.after-fence = off").SwitchedOnAgain);
        var settings = Read(Good + "\nakkaha { fencing { after-fence = on, devices.bmc1 { delay = 1s, random-delay = 3s } }, nodes.pve1.after-fence = off }");
        Assert.DoesNotContain(new NodeName("pve1"), settings.SwitchedOnAgain);
        Assert.Contains(new NodeName("pve2"), settings.SwitchedOnAgain);
        var timing = Assert.IsType<IpmiSettings>(settings.FenceDevices["bmc1"]).Timing;
        Assert.Equal((TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3)), (timing.Delay, timing.RandomDelay));
    }

    [Fact]
    public void Libvirt_guests_migrate_live_once_the_migration_URI_is_set()
    {
        const string Section = "\nakkaha.hypervisor.libvirt.migration-uri = ";
        Assert.Null(Read(Good).ForDrivers.Options<LibvirtOptions>().MigrationUri);
        Assert.Equal("qemu+tls://{host}/system", Read(Good + Section + "\"qemu+tls://{host}/system\"").ForDrivers.Options<LibvirtOptions>().MigrationUri);
        Assert.Contains("qemu+ssh://root@{host}/system", Assert.Throws<SettingsException>(() => Read(Good + Section + "\"qemu:///system\"")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Guests_can_be_run_by_own_commands_or_an_OCF_agent()
    {
        var exec = Read(Good + "\nakkaha.hypervisor { type = exec, exec.command = [/usr/local/bin/guest, -v] }")
            .ForDrivers.Options<CommandOptions>();
        var ocf = Read(Good + "\nakkaha.hypervisor { type = ocf, ocf { agent = /a/VirtualDomain, parameters { config = \"/etc/{name}.xml\" } } }")
            .ForDrivers.Options<CommandOptions>();

        Assert.Equal(["/usr/local/bin/guest", "-v"], exec.Command);
        Assert.Equal(("/a/VirtualDomain", "/etc/{name}.xml"), (ocf.Command[0], ocf.Parameters["config"]));
        Assert.Contains("akkaha.hypervisor.exec.command is empty", Assert.Throws<SettingsException>(
            () => Read(Good + "\nakkaha.hypervisor.type = exec")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "pdu { type = agent, agent = fence_x, parameters { password = hush } }",
        "devices.pdu.parameters.password is a secret; "
        + "store it in a file with mode 0600 and set secret-files.password")]
    [InlineData("pdu { type = agent, agent = fence_x, parameters { community = hush } }", "devices.pdu.parameters.community is a secret")]
    [InlineData(
        "pdu { type = agent, agent = fence_x, plugs { pve9 = 1 } }",
        "devices.pdu.plugs.pve9 names a node that is not in akkaha.nodes")]
    [InlineData(
        "poison { type = sbd, disks = [] }", "devices.poison.disks lists 0 disks; expected 1 to 7 distinct disks")]
    [InlineData(
        "poison { type = sbd, disks = [/dev/sdx, /dev/sdx] }",
        "devices.poison.disks lists 2 disks; expected 1 to 7 distinct disks")]
    [InlineData("shell { type = ssh }", "devices.shell.key-file is missing; expected a text")]
    [InlineData("own { type = exec, command = [] }", "devices.own.command is empty; expected a program and its arguments")]
    [InlineData("own { type = exec, command = [a], proves-off = on, has-status = off }", "devices.own.proves-off is on, but has-status is off")]
    public void A_fence_device_that_cannot_work_is_refused(string device, string message) =>
        Assert.Contains(message, Assert.Throws<SettingsException>(() => Read($"{Good}\nakkaha.fencing.devices {{ {device} }}")).Message, StringComparison.Ordinal);

    [Fact]
    public void Invalid_HOCON_is_reported_with_line_and_column()
    {
        var error = Assert.Throws<SettingsException>(() => Read("akkaha {\n  node = pve1\n  nodes = [1, 2\n"));

        Assert.Contains(Path.Combine(_folder, "node.conf"), error.Message, StringComparison.Ordinal);
        Assert.Matches("line|:\\d+:\\d+", error.Message);
    }

    [Fact]
    public void A_missing_file_is_reported_by_name()
    {
        var error = Assert.Throws<SettingsException>(() => SettingsReader.ReadFile("/nowhere/node.conf"));

        Assert.Contains("/nowhere/node.conf", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("timing.authority-ttl = 5s", "akkaha.timing.authority-ttl is 5 s; it is longer than heartbeat-interval + acceptable-pause = 2.5 s")]
    [InlineData("timing.acceptable-pause = 900ms\nakkaha.network.cluster.link-timeout = 500ms", "akkaha.timing.acceptable-pause is 0.9 s; expected at least 2 · heartbeat-interval = 1 s")]
    [InlineData("timing.stable-after = 700ms", "akkaha.timing.stable-after is 0.7 s; expected at least 0.8 s, which 3 nodes with a gossip-interval of 0.2 s need")]
    [InlineData("timing { stable-after = 300ms, gossip-interval = 50ms }", "akkaha.timing.stable-after is 0.3 s; expected at least 0.4 s")]
    [InlineData("timing.stable-after = 1s", "akkaha.timing.freeze-tolerance is 2 s; heartbeat-interval + acceptable-pause + stable-after = 3.5 s, expected at least freeze-tolerance + 2 s = 4 s")]
    [InlineData("timing.quorum-timeout = 4s", "akkaha.timing.quorum-timeout is 4 s; expected more than heartbeat-interval + acceptable-pause + stable-after = 4.5 s")]
    [InlineData(
        "lease.node-ttl = 6s",
        "akkaha.lease.node-ttl is invalid: node-ttl is 6 s; expected at least 3 · renew + round-timeout = 7 s")]
    [InlineData("lease.hold = 5s", "akkaha.lease.hold")]
    [InlineData("lease.hold = on", "akkaha.lease.hold")]
    [InlineData("lease { renew = 500ms, round-timeout = 500ms, node-ttl = 2500ms }", "akkaha.lease.node-ttl is 2.5 s; expected at least timing.freeze-tolerance + renew + round-timeout = 3 s")]
    [InlineData(
        "watchdog { device = /dev/watchdog, timeout = 2s }",
        "akkaha.watchdog.timeout is 2 s and it is fed every 0.4 s; expected at least timing.freeze-tolerance = 2 s "
        + "after each keepalive")]
    public void Conflicting_times_are_refused_with_the_keys_and_both_values(string setting, string message) =>
        Assert.Contains(message, Assert.Throws<SettingsException>(() => Read($"{Good}\nakkaha.{setting}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", 13, 11)]
    [InlineData("watchdog.device = /dev/watchdog", 13, 11)]
    [InlineData("timing.freeze-tolerance = 2s", 7, 3)]
    [InlineData("lease.node-ttl = AUTO, watchdog.timeout = \"auto\"", 13, 11)]
    [InlineData("timing { freeze-tolerance = 4s, stable-after = 4s }", 7, 5)]
    [InlineData("lease.renew = 5s", 16, 11)]
    [InlineData("lease.node-ttl = 10s, watchdog.timeout = 5s", 10, 5)]
    public void Default_times_adapt_to_the_configured_ones(string settings, double nodeTtl, double watchdog)
    {
        var read = Read($"{Good}\nakkaha {{ {settings} }}");

        Assert.Equal((nodeTtl, watchdog), (read.Lease.NodeTtl.TotalSeconds, read.Watchdog.Timeout.TotalSeconds));
    }

    [Fact]
    public void Times_are_compared_with_the_size_of_the_cluster()
    {
        var many = string.Join('\n', Enumerable.Range(10, 54).Select(n => FormattableString.Invariant($"akkaha.nodes.n{n} {{ address = \"10.0.1.{n}:4400\", votes = 0 }}")));

        Assert.Contains("which 57 nodes with a gossip-interval of 0.3 s need", Assert.Throws<SettingsException>(
            () => Read($"{Good}\n{many}\nakkaha.timing.gossip-interval = 300ms")).Message, StringComparison.Ordinal);
        Assert.Equal(57, Read($"{Good}\n{many}").Nodes.Count);
    }

    [Fact]
    public void Fence_devices_swapped_on_one_node_are_reported_and_block_no_join()
    {
        const string Devices = "akkaha.fencing { devices { a { type = ipmi, host = 10.0.1.1, user = u, password-file = p }, b { type = ipmi, host = \"10.0.1.2:623\", user = u, password-file = p } }";
        var own = SharedSettings.Of(Read($"{Good}\n{Devices}, nodes {{ pve1 = [[a]], pve2 = [[b]] }} }}"));
        var other = SharedSettings.Of(Read($"{Good}\n{Devices}, nodes {{ pve1 = [[b]], pve2 = [[a]] }} }}"));
        var pve2 = new NodeName("pve2");

        Assert.Empty(own.DifferencesTo(other, pve2, hasGenesis: true));
        Assert.Empty(own.FencingDifferencesTo(own, pve2));
        Assert.Equal(2, own.FencingDifferencesTo(other, pve2).Count);
        Assert.Contains("akkaha.fencing.nodes.pve1 is reached at 10.0.1.1 here and at 10.0.1.2 on pve2", own.FencingDifferencesTo(other, pve2)[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_mismatch_in_shared_settings_is_reported_with_both_values()
    {
        var own = SharedSettings.Of(Read(Good));
        var other = SharedSettings.Of(Read($"{Good}\nakkaha {{ lease.node-ttl = 12s, watchdog {{ device = /dev/watchdog, timeout = 9s }}, nodes.pve3.votes = 1 }}"));
        var pve2 = new NodeName("pve2");

        Assert.Equal(
            [
                "akkaha.lease.node-ttl is 13 s here and 12 s on pve2",
                "akkaha.nodes (votes) is pve1 pve2 here and pve1 pve2 pve3 on pve2",
            ],
            own.DifferencesTo(other, pve2, hasGenesis: false));
        Assert.Equal(["akkaha.lease.node-ttl is 13 s here and 12 s on pve2"], own.DifferencesTo(other, pve2, hasGenesis: true));
        Assert.Empty(own.DifferencesTo(Core.Membership.Agreement.None, pve2, hasGenesis: false));
    }

    [Fact]
    public void Storages_are_shared_by_type_or_by_setting_and_may_be_limited_to_some_nodes()
    {
        var settings = Read(Good + """

            akkaha.storage {
              nfs-vm { type = nfs, path = /mnt/vm }
              gfs2 { type = dir, path = /srv/gfs2/vm, shared = on, mount-point = /srv/gfs2, nodes = [pve2, pve3] }
              scratch { type = local, path = /srv/scratch }
            }
            akkaha.storage-probe.fail-after = 30s
            """);

        Assert.Equal([("gfs2", true), ("nfs-vm", true), ("scratch", false)], settings.Storages.Values.Select(s => (s.Definition.Name, s.Definition.IsShared)));
        Assert.Equal(("/mnt/vm", "/srv/gfs2", null), (
            settings.Storages["nfs-vm"].Definition.MountPoint, settings.Storages["gfs2"].Definition.MountPoint, settings.Storages["scratch"].Definition.MountPoint));
        Assert.False(settings.Storages["gfs2"].IsOn(settings.Node));
        Assert.Equal((TimeSpan.FromSeconds(30), 2), (settings.StorageProbing.FailAfter, settings.StorageProbing.Fall));
    }

    [Theory]
    [InlineData(
        "s { type = nfs, path = /mnt/vm, shared = off }",
        "storage.s.shared conflicts with the type: The storage 's' is of type nfs, which is always shared")]
    [InlineData("s { type = floppy, path = /a }", "storage.s.type is 'floppy'; expected rbd or nfs")]
    [InlineData(
        "s { type = rbd, path = /a, records-in = n }",
        "storage.s.records-in is 'n', which is not a configured storage")]
    [InlineData(
        "s { type = rbd, path = /a, records-in = s }",
        "storage.s.records-in is 's', which is not shared file storage")]
    [InlineData(
        "s { type = rbd, path = /a, records-in = n }, n { type = nfs, path = /mnt/vm, nodes = [pve1] }",
        "storage.s.records-in is 'n', which is not available on all of this storage's nodes")]
    [InlineData(
        "s { type = nfs, path = /a, records-in = n }, n { type = nfs, path = /mnt/vm }",
        "storage.s.records-in is 'n', but this storage keeps its own owner records")]
    [InlineData("s { type = rbd }", "storage.s.pool is missing")]
    [InlineData("s { type = rbd, path = /a, user = vm }", "storage.s.pool is missing")]
    [InlineData("s { type = rbd, pool = a/b }", "storage.s.pool must not contain '/'")]
    [InlineData("s { type = rbd, pool = a, monitors = [] }", "storage.s.monitors lacks an address")]
    [InlineData("s { type = rbd, pool = a, keyring = key }", "storage.s.keyring must be the absolute path")]
    [InlineData("s { type = iscsi, portal = san }", "storage.s.target is missing")]
    [InlineData("s { type = iscsi, portal = san, target = t, user = u }", "storage.s.password-file is missing")]
    [InlineData("s { type = iscsi, portal = san, target = t, path = /a }", "storage.s.path is for a target that")]
    [InlineData("s { type = dir, path = disks }", "expected an absolute path")]
    [InlineData(
        "s { type = dir, path = /a, nodes = [pve9] }", "names pve9, which is not in akkaha.nodes (pve1, pve2, pve3)")]
    public void An_invalid_storage_is_refused(string storage, string reason) =>
        Assert.Contains(reason, Assert.Throws<SettingsException>(() => Read($"{Good}\nakkaha.storage {{ {storage} }}")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_Ceph_pool_and_an_iSCSI_target_need_no_path_and_no_share()
    {
        var storages = Read(Good + """

            akkaha.storage {
              ceph { type = rbd, pool = vms, namespace = a, monitors = [m1, m2], user = client.vm, keyring = /k }
              san { type = iscsi, portal = "san:3260", target = t, user = u, password-file = /p, records-in = ceph }
            }
            """).Storages;
        var (ceph, san) = (storages["ceph"].Definition, storages["san"].Definition);

        Assert.Equal(new("vms") { Namespace = "a", Monitors = "m1;m2", User = "vm", Keyring = "/k" }, ceph.Ceph);
        Assert.Equal(new("san:3260", "t") { User = "u", PasswordFile = "/p" }, san.Iscsi);
        Assert.Equal(("rbd:vms/a/disk", "iscsi://san:3260/t/1"), (ceph.PathOf("disk"), san.PathOf("1")));
    }

    [Fact]
    public void A_program_can_pass_settings_as_text_or_parsed_and_layer_them()
    {
        var shorter = HoconConfigurationFactory.ParseString("akkaha.timing.rejoin-grace = 9s").WithFallback(HoconConfigurationFactory.ParseString(Good));

        Assert.Equal(TimeSpan.FromSeconds(10), SettingsReader.Read(Good, "test").Timing.RejoinGrace);
        Assert.Equal(TimeSpan.FromSeconds(9), SettingsReader.Read(shorter, "test").Timing.RejoinGrace);
        Assert.StartsWith("my settings:1:8: ", Assert.Throws<SettingsException>(() => SettingsReader.Read("akkaha {", "my settings")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_null_value_counts_as_unset()
    {
        var settings = Read($"{Good}\nakkaha {{ nodes.pve3 = null, fencing.nodes.pve1 = null }}");

        Assert.Equal(["pve1", "pve2"], settings.Nodes.Keys.Select(n => n.Value));
        Assert.Empty(settings.FenceLevels);
    }

    private NodeSettings Read(string text)
    {
        var path = Path.Combine(_folder, "node.conf");
        File.WriteAllText(path, text);
        return SettingsReader.ReadFile(path);
    }

    private static string Root()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "AkkaHa.sln")))
            folder = Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("the repository's root was not found");
        return folder;
    }
}
