using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.TestSupport;

namespace AkkaHa.Node.Tests.Checks;

public sealed class NodeCheckTests : IDisposable
{
    private static readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();
    private static readonly TimeSpan _year = TimeSpan.FromDays(365);

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-check").FullName;
    private readonly Openssl _openssl;

    public NodeCheckTests() => _openssl = new Openssl(_folder);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_healthy_node_has_no_problem_and_the_check_leaves_nothing_behind()
    {
        Assert.Empty(await Problems());
        Assert.Equal(["node.conf"], Directory.GetFileSystemEntries(_folder).Select(Path.GetFileName));
    }

    [Theory]
    [InlineData("data-directory = /proc/akkaha", "akkaha.data-directory is /proc/akkaha, but /proc is not writable")]
    [InlineData("data-directory = /etc/hostname/data", "/etc/hostname is a file")]
    [InlineData("hypervisor.run-directory = /proc/akkaha", "akkaha.hypervisor.run-directory is /proc/akkaha")]
    [InlineData(
        "storage.vm { type = dir, path = /nowhere/vm }", "The storage vm is unavailable: /nowhere/vm does not exist")]
    [InlineData(
        "storage.vm { type = nfs, path = /nowhere/vm }", "The storage vm is unavailable: /nowhere/vm is not mounted")]
    [InlineData("storage.vm { type = cephfs, path = /proc/1 }", "The storage vm is unavailable: /proc/1 is not mounted")]
    [InlineData(
        "storage.vm { type = dir, path = /proc, shared = on }",
        "No guest can start on the storage vm, because owner records do not work on vm (/proc): ")]
    [InlineData(
        "watchdog.device = /dev/no-watchdog",
        "akkaha.watchdog.device is /dev/no-watchdog, which does not exist on this host")]
    [InlineData("host.guest-memory = 4000GiB", "akkaha.host.guest-memory is 4096000 MiB, but this host has")]
    [InlineData("host.boot-id-file = /nowhere", "The boot id cannot be read from /nowhere")]
    [InlineData("host.machine-id-file = /nowhere", "The machine id cannot be read from /nowhere")]
    [InlineData("hypervisor { type = qemu, qemu.program = qemu-sistem }", "akkaha.hypervisor needs qemu-sistem")]
    [InlineData("alerts.command = [page-me-not]", "akkaha.alerts.command needs page-me-not")]
    [InlineData(
        "api.socket = /run/akkaha-of-a-node-with-a-name-so-long-that-no-socket-can-have-the-path/"
        + "which-has-a-hundred-and-seven-bytes/api.sock",
        "and the limit for a socket is 107")]
    [InlineData(
        "api.socket = /proc/api.sock", "The directory of akkaha.api.socket is /proc, but /proc is not writable")]
    [InlineData("api.group = no-such-group", "the group no-such-group does not exist")]
    [InlineData("network.migration = \"203.0.113.0/24\"", "no interface of this host has an address there")]
    [InlineData(
        "nodes.pve1.address = \"203.0.113.7:4400\"",
        "which is not an address of this host, so pve1 cannot listen there")]
    [InlineData(
        "nodes.pve1.second-address = \"203.0.113.7\"",
        "akkaha.nodes.pve1.second-address is 203.0.113.7, but no interface of this host has that address")]
    [InlineData(
        "nodes.pve2.address = \"no-such-host.invalid:4400\"",
        "akkaha.nodes.pve2.address is no-such-host.invalid, which does not resolve on this host")]
    [InlineData(
        "nodes.pve2.address = \"203.0.113.7:4400\"",
        "akkaha.nodes.pve1.address is 127.0.0.1, which resolves to 127.0.0.1 on this host. "
        + "Use an address that the other nodes can reach")]
    [InlineData("fencing.nodes.pve2 = null", "Nothing can prove pve2 off after a failure")]
    [InlineData(
        "fencing.devices.staff { type = ssh, key-file = /dev/null }",
        "Nothing can prove pve1, pve2 off after a failure")]
    public async Task Settings_that_a_start_would_refuse_or_misread_are_reported(string setting, string problem) =>
        Assert.Contains(await Problems(setting), p => p.Contains(problem, StringComparison.Ordinal));

    [Fact]
    [Requires("virsh")]
    [Trait("Tier", "System")]
    public async Task A_libvirt_that_does_not_respond_is_reported()
    {
        const string Uri = "qemu+unix:///system?socket=/nowhere";

        var problems = await Problems($"hypervisor {{ type = libvirt, libvirt.uri = \"{Uri}\" }}");

        var expected = $"akkaha.hypervisor.libvirt.uri is {Uri}, but libvirt is not responding there";
        Assert.Contains(problems, problem => problem.Contains(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("pve1", false)]
    [InlineData("pve2", true)]
    public async Task A_renamed_node_is_detected_by_its_journal(string name, bool isTold)
    {
        var data = Directory.CreateDirectory(Path.Combine(_folder, "data")).FullName;
        File.Copy(Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b", "pve1", "journal.db"), Path.Combine(data, "journal.db"));

        Assert.Equal(isTold, (await Problems($"node = {name}")).Any(p => p.Contains("is the journal of pve1", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_port_in_use_is_reported()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();

        Assert.Contains(
            await Problems($"nodes.pve1.address = \"{other.LocalEndpoint}\""),
            p => p.Contains("but the port is in use", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_watchdog_in_use_is_reported()
    {
        var device = Path.Combine(_folder, "watchdog");
        await using var holder = File.Create(device);

        Assert.Contains(
            await Problems($"watchdog.device = {Quote(device)}"),
            p =>
                p.Contains("which another program is using (", StringComparison.Ordinal) && p.Contains(
                    $"process {Environment.ProcessId})", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unusable_API_address_is_reported()
    {
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder, "api.sock")));
        socket.Listen();
        var tls = Tls(await _openssl.Issue("pve1", _now - _year, _now + _year));

        Assert.Contains(
            "which another daemon is using",
            await Problem($"api.socket = {_folder}/api.sock"),
            StringComparison.Ordinal);
        Assert.Contains(
            "but the port is in use",
            await Problem($"{tls}, api.listen = \"{port.LocalEndpoint}\""),
            StringComparison.Ordinal);
        Assert.Contains(
            "which is not an address of this host",
            await Problem($"{tls}, api.listen = \"203.0.113.7:4480\""),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_that_other_nodes_trust_is_not_a_problem() =>
        Assert.Empty(await Problems(Tls(await _openssl.Issue("pve1", _now - _year, _now + _year))));

    [Fact]
    public async Task A_refused_or_unreadable_certificate_is_reported()
    {
        var good = await _openssl.Issue("pve1", _now - _year, _now + _year);
        await _openssl.Issue("pve1", _now - _year, _now + _year, "theirs");

        Assert.Contains(
            "expired on",
            await Problem(Tls(await _openssl.Issue("pve1", _now - _year, _now - TimeSpan.FromDays(3)))),
            StringComparison.Ordinal);
        Assert.Contains(
            "is not valid before",
            await Problem(Tls(await _openssl.Issue("pve1", _now + _year, _now + _year + _year))),
            StringComparison.Ordinal);
        Assert.Contains(
            "it was not issued by this cluster's certificate authority",
            await Problem(Tls(good, "theirs")),
            StringComparison.Ordinal);
        Assert.Contains(
            "If it is password-protected, set akkaha.tls.password-file",
            await Problem(Tls(await _openssl.Issue("pve1", _now - _year, _now + _year, password: "secret"))),
            StringComparison.Ordinal);
        Assert.Contains("ca.pem cannot be used", await Problem(Tls(good, "nobody")), StringComparison.Ordinal);
        Assert.Contains(
            "was issued to pve2, not to pve1",
            await Problem(Tls(await _openssl.Issue("pve2", _now - _year, _now + _year))),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_that_expires_soon_is_reported_but_is_not_yet_a_problem()
    {
        var check = Check(Tls(await _openssl.Issue("pve1", _now - _year, _now + TimeSpan.FromDays(20))));

        Assert.Empty(await check.ProblemsAsync());
        Assert.Contains("in less than 30 days", Assert.Single(check.CertificateWarnings()), StringComparison.Ordinal);
    }

    private static string Quote(string text) => $"\"{text}\"";

    private string Tls(string certificate, string authority = "ours") => $"tls {{ certificate = {Quote(certificate)}, authority = {Quote(_openssl.Authority(authority))} }}";

    private async Task<string> Problem(string setting) => Assert.Single(await Problems(setting));

    private Task<IReadOnlyList<string>> Problems(string setting = "") => Check(setting).ProblemsAsync();

    private NodeCheck Check(string setting)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $$"""
            akkaha {
              node = pve1
              data-directory = {{Quote(Path.Combine(_folder, "data"))}}
              api.socket = {{Quote(Path.Combine(_folder, "own.sock"))}}
              # A host without systemd has no machine ID.
              host.machine-id-file = /proc/sys/kernel/random/boot_id
              nodes { pve1 { address = "127.0.0.1:4400" }, pve2 { address = "127.0.0.2:4400" } }
              hypervisor { type = embedded, run-directory = {{Quote(Path.Combine(_folder, "run"))}} }
              fencing { devices.staff { type = manual }, nodes { pve1 = [[staff]], pve2 = [[staff]] } }
            }
            akkaha { {{setting}} }
            """);
        var tools = new ToolRunner(TimeProvider.System);
        return new NodeCheck(SettingsReader.ReadFile(file), new DeviceFactory(TimeProvider.System, tools), tools, TimeProvider.System);
    }
}
