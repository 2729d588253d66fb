using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Tests.Reload;

public sealed class ConfigStoreTests : IDisposable
{
    private static readonly ConfigRevision First = new(1, 1, Guid.Empty);

    private readonly string _directory = Directory.CreateTempSubdirectory("aha").FullName;
    private readonly string _shared;
    private readonly ConfigStore _store;
    private NodeSettings _running;

    public ConfigStoreTests()
    {
        _shared = $$"""
            # ours
            akkaha {
              nodes { a.address = "127.0.0.1:1", b { address = "127.0.0.1:2" }, c.address = "127.0.0.1:3" }
              alerts.web-hook = "http://127.0.0.1:9/t0ken"# chat
              api.users = "{{At("secrets/users")}}"
              storage.both { type = dir, path = /tmp, nodes = [b, a] }
              storage.own { type = dir, path = /var, nodes = [b] }
              fencing.devices { staff.type = manual, night.type = manual }
              fencing.nodes.a = [[staff]]
              fencing.nodes.b = [[staff], [night]]
            }

            """;
        var authority = new CertificateAuthority(At("secrets"), TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(99));
        authority.Issue("a", ["a"], At("secrets/a.p12"), null, TimeSpan.FromDays(99));
        SecretFile.Write(At("secrets/users"), "old"u8);
        File.WriteAllText(At("cluster.conf"), _shared);
        File.WriteAllText(At("node.conf"), $$"""
            include "cluster.conf"
            akkaha { node = a, data-directory = "{{At("data")}}", hypervisor.run-directory = "{{At("run")}}" }
            akkaha.tls { certificate = "{{At("secrets/a.p12")}}", authority = "{{At("secrets/ca.pem")}}" }
            """);
        _running = SettingsReader.ReadFile(At("node.conf"));
        _store = Open(_running);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Staged_files_change_nothing_and_are_installed_after_a_restart()
    {
        var result =
            Stage(new() { Text = _shared + "akkaha.flap-limit = 2", Secrets = [new("secrets/users", [.. "new"u8])] });

        Assert.Equal(["+ akkaha.flap-limit = \"2\"", "~ secrets/users"], result.Changes);
        Assert.Equal((5, "old"), (_running.FlapLimit, File.ReadAllText(At("secrets/users"))));
        Open(_running).Install(First);
        Assert.Equal((2, "new"), (_running.FlapLimit, File.ReadAllText(At("secrets/users"))));
        Assert.Null(SecretFile.Problem(At("secrets/users")));
        Assert.Equal(_shared, File.ReadAllText(At("cluster.conf.previous")));
        Assert.Equal(1, Open(_running).Show().Revision);
    }

    [Theory]
    [InlineData("akkaha.flap-limt = 2", "did you mean")]
    [InlineData("akkaha.storage.new { type = dir, path = /no/such }", "does not exist")]
    [InlineData("akkaha.alerts.command = [/no/such]", "akkaha.alerts.command needs")]
    [InlineData("akkaha.lease.node-ttl = 30s", "settings-may-differ")]
    [InlineData("akkaha.alerts.mail = \"<hidden>\"", "no earlier value")]
    public void A_file_that_would_not_work_is_rejected(string line, string reason) => Assert.Contains(
        reason, Assert.Throws<SettingsException>(() => Stage(new() { Text = _shared + line })).Message, StringComparison.Ordinal);

    [Fact]
    public void An_old_warning_on_another_line_blocks_no_change()
    {
        File.AppendAllText(At("cluster.conf"), "include \"missing.conf\"");
        var store = Open(SettingsReader.ReadFile(At("node.conf")));
        File.WriteAllText(At("cluster.conf"), _shared + "akkaha.flap-limit = 2\ninclude \"missing.conf\"");

        Assert.Single(store.Reload(ClusterState.Empty).Changes);
    }

    [Fact]
    public void Secrets_are_hidden_and_survive_an_edit()
    {
        var shown = _store.Show().Text;

        Assert.DoesNotContain("t0ken", shown, StringComparison.Ordinal);
        Assert.Empty(Stage(new() { Text = shown }).Changes);
        Assert.All(
            Stage(new() { Text = _shared + "akkaha.alerts.web-hook = \"http://127.0.0.1:9/t0ken2\"" }).Changes,
            line => Assert.EndsWith(SharedText.Hidden, line, StringComparison.Ordinal));
    }

    [Fact]
    public void An_edit_is_reported_until_it_is_reloaded_and_names_what_needs_a_restart()
    {
        var edited = _shared + "akkaha { log-level = DEBUG, flap-limit = 1 }";
        File.WriteAllText(At("cluster.conf"), edited.ReplaceLineEndings("\r\n"), Encoding.Unicode);

        Assert.Contains("not applied", Assert.Single(_store.Scan().Problems), StringComparison.Ordinal);
        Assert.Equal(["akkaha.log-level"], _store.Reload(ClusterState.Empty).NeedRestart);
        Assert.Equal((1, "INFO"), (_running.FlapLimit, _running.LogLevel));
        Assert.Contains("needs a restart", Assert.Single(_store.Scan().Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Deleting_a_node_also_deletes_the_settings_that_only_it_uses()
    {
        var change = new ChangeConfig { Without = new NodeName("b") };
        var state = ClusterState.Empty.With(new NodeRecord(new("b"), "machine", NodeCondition.Online));
        Assert.Contains("akkaha node remove b", _store.Propose(change).Change.Refusal(state), StringComparison.Ordinal);

        Stage(change);
        _store.Install(First);

        Assert.Equal(["a", "c"], _running.Nodes.Keys.Select(node => node.Value));
        Assert.Equal(["both", "staff"], _running.Storages.Keys.Concat(_running.FenceDevices.Keys));
        Assert.StartsWith("# ours", _store.Show().Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(NodeCondition.Online, true, true)]
    [InlineData(NodeCondition.Lost, true, true)]
    [InlineData(NodeCondition.Offline, true, false)]
    [InlineData(NodeCondition.Online, false, false)]
    internal void A_new_address_is_refused_while_it_could_get_the_node_fenced(NodeCondition node, bool isArmed, bool isRefused)
    {
        var state = ClusterState.Empty.With(new NodeRecord(new("b"), "machine", node)) with { DisarmedSince = isArmed ? null : 1 };
        File.WriteAllText(At("cluster.conf"), _shared.Replace("127.0.0.1:2", "127.0.0.9:2", StringComparison.Ordinal));
        Assert.Contains("akkaha node remove b", Assert.Single(_store.Scan().Problems), StringComparison.Ordinal);

        Assert.Equal(isRefused, _store.Propose(new() { ReadsDisk = true }).Change.Refusal(state) is not null);
        var refusalOfProposal = _store.Propose(new() { ReadsDisk = true }).Change.Refusal(state);
        Assert.Equal(refusalOfProposal, Record.Exception(() => _store.Reload(state))?.Message);
    }

    [Theory]
    [InlineData("akkaha.tls { certificate = none, authority = \"\" }", "without TLS")]
    [InlineData("akkaha.host.machine-id-file = /proc/sys/kernel/random/boot_id", "another machine")]
    public void A_change_after_which_the_others_would_not_know_the_node_is_refused(string line, string reason)
    {
        File.AppendAllText(At("node.conf"), $"\n{line}");

        var refusal = Assert.Throws<SettingsException>(() => _store.Reload(ClusterState.Empty));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_shared_files_are_exchanged_and_only_over_TLS()
    {
        var files = _store.Export().Files;

        Assert.Equal(["cluster.conf", "secrets/users"], files.Select(file => file.Name));
        Assert.Throws<SettingsException>(() => _store.Import(new(First, files.Add(new("secrets/../node.conf", [1])))));
        Assert.Throws<SettingsException>(() => Open(_running with { Tls = null }).Import(new(First, files)));
    }

    [Fact]
    public void Editing_a_damaged_text_fails_cleanly_and_keeps_a_valid_one_valid()
    {
        var random = new Random(1);
        for (var round = 0; round < 1000; round++)
        {
            var at = random.Next(_shared.Length - 3);
            var text =
                _shared.Remove(at, random.Next(3)).Insert(at, random.GetString("{}[],=\"#\n .x", random.Next(3)));
            var isValid = Record.Exception(() => HoconParser.Parse(text)) is null;
            var error = Record.Exception(() =>
                HoconParser.Parse(SharedText.HideSecrets(SharedText.Without(text, new("b"), _running))));

            Assert.True(error is null || (!isValid && error is HoconParserException), $"{text}\n{error}");
        }
    }

    private string At(string name) => Path.Combine(_directory, name);

    private NodeConfigResult Stage(ChangeConfig change) =>
        _store.Stage(new StageConfig(new(First, _store.Propose(change).Files), default, IsDryRun: false));

    private ConfigStore Open(NodeSettings settings)
    {
        var time = TimeProvider.System;
        return new(settings, new DaemonConfigHost(settings, new(time, new ToolRunner(time)), time, next => _running = next));
    }
}
