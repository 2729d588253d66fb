using System.Security.Cryptography.X509Certificates;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Setup;

public sealed class SetupTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Three_nodes_are_set_up_with_one_command_each_and_their_settings_match()
    {
        var (first, second) = (Path.Combine(_scratch.Folder, "pve1"), Path.Combine(_scratch.Folder, "pve2"));
        var password = _scratch.File("password", "it's \"secret\"");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(password, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        var made = await Akkaha.Run(_scratch.Folder, "setup", "--folder", first, "--name", "pve1", "--nodes", "pve1=127.98.7.1, pve2=127.98.7.2;pve3=127.98.7.3",
            "--storage", "nfs-vm=/mnt/vm", "--bmc", "pve1=127.98.8.1", "--bmc", "pve2=127.98.8.2,pve3=127.98.8.3",
            "--bmc-password-file", password,
            "--alerts", "root; ops@example.org http://127.0.0.1:9/a,b");
        Assert.True(made.ExitCode == 0, made.Error);
        Assert.Contains("on pve2:  akkaha setup --join pve1", made.Output, StringComparison.Ordinal);
        Assert.Contains(
            "Shared storage: The storage nfs-vm is unavailable: /mnt/vm is not mounted", made.Output,
            StringComparison.Ordinal);
        Assert.Contains("akkaha drill run power-off pve3", made.Output, StringComparison.Ordinal);
        Assert.Contains("Without quorum, guests keep running.", made.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch("kills its guests|Failover by watchdog|Production checklist", made.Output);
        var invitation = await Akkaha.Run(_scratch.Folder, "setup", "--folder", first, "--invite", "pve2", "--fqdn", "pve2.example.org");
        Assert.True(invitation.ExitCode == 0, invitation.Error);
        // Also for a node whose certificate is stored here, such as the node being queried.
        Assert.True((await Akkaha.Run(_scratch.Folder, "setup", "--folder", first, "--invite", "pve1")).ExitCode == 0);
        Assert.True(File.Exists(Path.Combine(first, "secrets", "pve1.p12")), "the certificate of the node that is asked stays");
        // On another host this would be the same directory.
        Directory.Move(first, first + ".away");
        Directory.CreateDirectory(second);
        Directory.CreateSymbolicLink(first, second);
        var joined = await Akkaha.Pipe(invitation.Output, _scratch.Folder, "setup", "--folder", first, "--join", "-");
        Assert.True(joined.ExitCode == 0, joined.Error);

        var node = SettingsReader.ReadFile(Path.Combine(second, "node.conf"));
        Assert.Equal("pve2", node.Node.Value);
        Assert.Equal(["pve1", "pve2", "pve3"], node.Nodes.Keys.Select(n => n.Value));
        Assert.Equal(3, node.FenceDevices.Count);
        Assert.Equal(("root, ops@example.org", "/a,b"), (node.Alerts?.Mail, node.Alerts?.WebHook?.AbsolutePath));
        // Its empty mount point must not pass for the storage.
        Assert.Equal("/mnt/vm", node.Storages["nfs-vm"].Definition.MountPoint);
        Assert.Equal("it's \"secret\"", File.ReadAllText(Path.Combine(second, "secrets", "power-switches")));
        Assert.True(File.Exists(node.Tls!.Certificate));
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(node.Tls.Certificate, null);
        Assert.True(certificate.MatchesHostname("pve2.example.org"));
        Assert.Null(SecretFile.Problem(Path.Combine(second, "authority", "ca-key.pem")));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task IPv6_addresses_are_taken_with_or_without_brackets()
    {
        var folder = Path.Combine(_scratch.Folder, "new");

        var made = await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", folder, "--name", "pve1", "--nodes", "pve1=::1,pve2=[::ffff:127.98.7.2]",
            "--storage", "", "--bmc", "");

        Assert.True(made.ExitCode == 0, made.Error);
        Assert.Contains("Web page: https://[::1]:4480/", made.Output, StringComparison.Ordinal);
        var node = SettingsReader.ReadFile(Path.Combine(folder, "node.conf"));
        Assert.Equal(["[::1]", "[::ffff:127.98.7.2]"], node.Nodes.Values.Select(each => each.Host));
        Assert.Equal("[::1]:4480", $"{node.Api.Listen}");
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(node.Tls!.Certificate, null);
        Assert.True(certificate.MatchesHostname("::1"));
    }

    [Fact]
    public async Task Two_hypervisors_get_an_arbiter_for_their_third_vote()
    {
        var folder = Path.Combine(_scratch.Folder, "new");

        var made = await Akkaha.Run(_scratch.Folder, "setup", "--folder", folder, "--name", "pve1", "--nodes", "pve1=127.98.7.1,pve2=127.98.7.2,witness=127.98.7.3",
            "--arbiter", "witness", "--storage", "", "--bmc", "");

        Assert.True(made.ExitCode == 0, made.Error);
        Assert.Contains("pve1, pve2 have no fence device", made.Output, StringComparison.Ordinal);
        var node = SettingsReader.ReadFile(Path.Combine(folder, "node.conf"));
        Assert.Equal(["witness"], node.Nodes.Values.Where(n => n.IsArbiter).Select(n => n.Name.Value));
        Assert.Equal(3, node.Voters.Count);
    }

    [Theory]
    [InlineData("shared=/mnt/vm", "after 37.2 s")]
    [InlineData("", "after 36.2 s")]
    public async Task Hosts_with_only_watchdogs_may_stall_for_ten_seconds(string storage, string failover)
    {
        var folder = Path.Combine(_scratch.Folder, "new");

        var made = await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", folder, "--name", "pve1", "--storage", storage, "--softdog", "--virtual-host",
            "--nodes", "pve1=127.98.7.1,pve2=127.98.7.2,nas=127.98.7.3", "--arbiter", "nas");

        Assert.True(made.ExitCode == 0, made.Error);
        Assert.Contains("akkaha setup --join 127.98.7.1 --name nas --start", made.Output, StringComparison.Ordinal);
        var file = Path.Combine(folder, "node.conf");
        Assert.Equal("/dev/watchdog", SettingsReader.ReadFile(file).Watchdog.Device);
        // This machine's own watchdog, if it has one, must not decide the result.
        await File.AppendAllTextAsync(file, "akkaha.watchdog.device = \"emulated:/nowhere\"");
        var node = SettingsReader.ReadFile(file);
        Assert.Equal(
            (11, 13, 2),
            (node.Watchdog.Timeout.TotalSeconds, node.Lease.NodeTtl.TotalSeconds, node.Timing.AcceptablePause.TotalSeconds));
        Assert.Equal(
            [failover, "up to 10 s", "up to 35 s", "up to 24 h"],
            FailureOutlook.Rows(node).Select(row => row[^1]));
    }

    [Fact]
    public async Task Without_an_answer_softdog_is_armed_and_root_is_mailed_if_the_host_can()
    {
        var folder = Path.Combine(_scratch.Folder, "new");

        var made = await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", folder, "--name", "a", "--nodes", "a=127.98.7.1",
            "--hypervisor", "qemu");

        Assert.True(made.ExitCode == 0, made.Error);
        var node = SettingsReader.ReadFile(Path.Combine(folder, "node.conf"));
        Assert.True(node.Watchdog is { Device: "/dev/watchdog", ProvesWithSoftdog: false });
        Assert.Equal(ToolPath.Find(AlertMail.Sendmail) is not null, node.Alerts?.Mail is not null);
    }

    [Fact]
    public void Doctor_offers_that_tolerance_to_a_running_cluster()
    {
        var node = SettingsReader.Read(
            """
            akkaha { node = a, data-directory = /x, nodes.a.address = "127.0.0.1:4400" }
            akkaha { watchdog.device = /dev/watchdog, timing.freeze-tolerance = 2s }
            """, "");

        var offer = Assert.Single(ToleranceCheck.Of(node, null), f => f.Text.Contains("stall", StringComparison.Ordinal));

        Assert.True(offer is { IsOpen: true, IsProblem: false });
        Assert.Matches("stall for 2.4 s.*watchdog.timeout = 11s, lease.node-ttl = 13s", offer.Text);
    }

    [Theory]
    [InlineData("", 13)]
    [InlineData("akkaha.timing.freeze-tolerance = 2s", 7)]
    public async Task A_node_that_joins_gets_the_timeouts_that_an_upgrade_has_kept(string kept, double nodeTtl)
    {
        var folder = Path.Combine(_scratch.Folder, "new");
        var file = Path.Combine(folder, "node.conf");
        await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", folder, "--name", "pve1", "--storage", "none",
            "--nodes", "pve1=127.98.7.1,pve2=127.98.7.2");
        await File.AppendAllTextAsync(file, $"akkaha.api.socket = \"\"\n{kept}");
        var invited = await Akkaha.Run(_scratch.Folder, "setup", "--folder", folder, "--invite", "pve2");

        Directory.Delete(folder, recursive: true);
        new ClusterFiles(new(folder)).Accept(Invitation.Read(invited.Output), "");

        var joined = SettingsReader.ReadFile(file);
        Assert.Equal(("pve2", nodeTtl), (joined.Node.Value, joined.Lease.NodeTtl.TotalSeconds));
    }

    [Fact]
    public async Task An_existing_configuration_is_not_overwritten()
    {
        _scratch.File("node.conf", "mine");

        var result = await Akkaha.Run(_scratch.Folder, "setup", "--folder", _scratch.Folder, "--nodes", "pve1=127.98.7.1", "--name", "pve1");

        Assert.Equal(1, result.ExitCode);
        Assert.Equal("mine", File.ReadAllText(Path.Combine(_scratch.Folder, "node.conf")));
    }

    [Theory]
    [InlineData("pve1:10.0.0.1", "expected NAME=VALUE")]
    [InlineData("pve1=10.0.0.1,PVE1=10.0.0.2", "named twice")]
    [InlineData("pve2=10.0.0.2", "node name with --name")]
    public async Task Invalid_input_is_reported_and_nothing_is_written(string nodes, string expected)
    {
        var result = await Akkaha.Run(_scratch.Folder, "setup", "--folder", Path.Combine(_scratch.Folder, "new"), "--nodes", nodes, "--name", "pve1");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_scratch.Folder, "new")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"invitation":1,"node":"pve2","address":"x","files":{"../../root/.ssh/authorized_keys":""}}""")]
    public void An_invalid_invitation_is_rejected(string text) => Assert.Throws<FormatException>(() => Invitation.Read(text));
}
