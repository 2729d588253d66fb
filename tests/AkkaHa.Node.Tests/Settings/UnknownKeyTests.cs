using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class UnknownKeyTests
{
    private const string Good = """
        akkaha {
          node = pve1
          data-directory = /var/lib/akkaha
          nodes { pve1 { address = "10.0.0.1:4400" }, pve2 { address = "10.0.0.2:4400" } }
        """ + "\n";

    [Theory]
    [InlineData(
        "fencng { devices {} }", "node.conf:5:8: akkaha.fencng is not a setting; did you mean akkaha.fencing?")]
    [InlineData("Fencing { devices {} }", "akkaha.Fencing is not a setting; did you mean akkaha.fencing?")]
    [InlineData(
        "host.guest-memroy = 2GiB",
        "node.conf:5:21: akkaha.host.guest-memroy is not a setting; did you mean akkaha.host.guest-memory?")]
    [InlineData("host.guest_memory = 2GiB", "did you mean akkaha.host.guest-memory?")]
    [InlineData("tsl { certificate = a }", "did you mean akkaha.tls?")]
    [InlineData(
        "quorom-timeout = 30s", "akkaha.quorom-timeout is not a setting; did you mean akkaha.timing.quorum-timeout?")]
    [InlineData(
        "nodes.pve1.colour = red",
        "akkaha.nodes.pve1.colour is not a setting; expected address, after-fence, role, "
        + "second-address, votes, zone there.")]
    [InlineData("nodes.pve1.vote = 1", "did you mean akkaha.nodes.pve1.votes?")]
    [InlineData("storage.vm { type = dir, path = /a, mountpoint = /a }", "did you mean akkaha.storage.vm.mount-point?")]
    [InlineData("fencing.devices.a { type = exec, command = [a], prove-off = on }", "did you mean akkaha.fencing.devices.a.proves-off?")]
    [InlineData("hypervisor.qemu.acelerator = kvm", "did you mean akkaha.hypervisor.qemu.accelerator?")]
    [InlineData("wachdog = null", "did you mean akkaha.watchdog?")]
    [InlineData(
        "data-directory = null\ndata-directry = /a",
        "akkaha.data-directory is missing; expected a text. Is data-directry at node.conf:6:17 a typo?")]
    [InlineData(
        "quorum { resolver = lease-majority, lease-class = sql, lease { conection-string = a } }",
        "akkaha.quorum.lease.conection-string is not a setting of the lease sql")]
    public void An_unknown_key_is_refused_with_its_line_and_a_suggestion(string setting, string message) =>
        Assert.Contains(message, Refusal($"{Good}{setting}\n}}"), StringComparison.Ordinal);

    [Fact]
    public void All_unknown_keys_are_named_at_once() =>
        Assert.Equal(2, Refusal($"{Good}fencng {{}}\nwachdog {{}}\n}}").Split('\n').Length);

    [Theory]
    [InlineData("akkha { fencing.storm-limit = 2 }")]
    [InlineData("AkkaHa { fencing.storm-limit = 2 }")]
    public void A_misspelt_root_section_is_refused(string section) =>
        Assert.Contains(
            "is not a setting; did you mean akkaha?", Refusal($"{Good}}}\n{section}"), StringComparison.Ordinal);

    [Fact]
    public void Custom_keys_are_allowed_if_the_file_refers_to_them()
    {
        var settings = SettingsReader.Read("""
            site { net = "10.0.0" }
            akkaha {
              own { port = 4400, domain = example.org }
              node = pve1
              data-directory = /var/lib/akkaha
              nodes { pve1 { address = ${site.net}".1:"${akkaha.own.port} } }
              fencing {
                bmc { type = ipmi, user = fence, password-file = /etc/akkaha/bmc, cipher = 17 }
                devices {
                  bmc1 = ${akkaha.fencing.bmc} { host = "10.0.1.1" }
                  person = ${akkaha.fencing.bmc} { type = manual }
                }
              }
            }
            """, "node.conf");

        Assert.Equal(4400, settings.Self.Port);
        Assert.Equal(["bmc1", "person"], settings.FenceDevices.Keys);
    }

    [Fact]
    public void A_misspelt_section_is_not_excused_by_its_own_references() =>
        Assert.Contains("did you mean akkaha.fencing?", Refusal($$"""
            {{Good}}
              fencng { bmc { type = ipmi }, devices { bmc1 = ${akkaha.fencng.bmc} { host = "10.0.1.1" } } }
            }
            """), StringComparison.Ordinal);

    [Fact]
    public void Keys_of_another_hypervisor_are_allowed() =>
        Assert.Equal("qemu", SettingsReader.Read($$"""
            {{Good}}
              hypervisor { exec.command = [a], ocf { agent = /a, parameters { any = thing } }, libvirt.uri = "qemu:///system" }
              quorum { lease-class = "Some.Lease, Some", lease { any = thing } }
              health.commands { web = [check-web] }
              alerts.command = [page-me]
            }
            """, "node.conf").Hypervisor.Type);

    private static string Refusal(string text) => Assert.Throws<SettingsException>(() => SettingsReader.Read(text, "node.conf")).Message;
}
