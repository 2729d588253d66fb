using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Node.Tests.Hocon;
using FsCheck;
using FsCheck.Fluent;
using AkkaObject = Akka.Configuration.Hocon.HoconObject;
using AkkaValue = Akka.Configuration.Hocon.HoconValue;

namespace AkkaHa.Node.Tests.Settings;

public sealed class AkkaSettingsTests
{
    private const string Node = """
        akkaha { node = pve1, data-directory = /var/lib/akkaha, nodes { pve1 { address = "10.0.0.1:4400" } } }

        """;

    /// <summary>The settings that AkkaHa makes and a file may override.</summary>
    private static readonly string[] Tunable =
    [
        "akka.loglevel", "akka.stdout-loglevel", "akka.log-dead-letters", "akka.log-dead-letters-during-shutdown",
        "akka.log-serializer-override-on-start", "akka.loggers",
        "akka.remote.startup-timeout", "akka.remote.system-message-ack-piggyback-timeout",
    ];

    public static TheoryData<string> ReservedPaths => [.. ReservedSettings.Paths];

    [Fact]
    public void Akka_settings_in_the_file_are_merged_with_those_of_AkkaHa()
    {
        var config = Of("""
            akka {
              loglevel = DEBUG
              actor.default-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 4 }
              remote.dot-netty.tcp.send-buffer-size = 1MiB
              cluster { use-dispatcher = own-dispatcher, split-brain-resolver.keep-oldest.down-if-alone = off }
            }
            own-dispatcher { type = PinnedDispatcher }
            """);

        Assert.Equal("DEBUG", config.GetString("akka.loglevel"));
        Assert.Equal(4, config.GetInt("akka.actor.default-dispatcher.fork-join-executor.parallelism-max"));
        Assert.Equal(1024 * 1024, config.GetByteSize("akka.remote.dot-netty.tcp.send-buffer-size"));
        Assert.Equal("PinnedDispatcher", config.GetString($"{config.GetString("akka.cluster.use-dispatcher")}.type"));
        Assert.False(config.GetBoolean("akka.cluster.split-brain-resolver.keep-oldest.down-if-alone"));
        Assert.Equal(4400, config.GetInt("akka.remote.dot-netty.tcp.port"));
        Assert.Equal("voter", config.GetString("akka.cluster.split-brain-resolver.keep-oldest.role"));
        Assert.False(config.HasPath("akkaha.nodes"));
    }

    [Theory]
    [MemberData(nameof(ReservedPaths))]
    public void A_setting_that_would_break_a_guarantee_is_refused_with_its_line_and_the_reason(string reserved)
    {
        var path = reserved.Replace("split-brain-resolver.*", "split-brain-resolver.keep-oldest", StringComparison.Ordinal).Replace("*", "default-dispatcher", StringComparison.Ordinal);

        var error = Assert.Throws<SettingsException>(() => Of($"{path} = 1"));

        Assert.StartsWith($"node.conf:2:{path.Length + 4}: {path} cannot be set: ", error.Message, StringComparison.Ordinal);
        Assert.Throws<SettingsException>(() => Of($"{path} {{ below = 1 }}"));
    }

    [Fact]
    public void Whatever_AkkaHa_sets_is_either_reserved_or_free_to_be_tuned()
    {
        var settings = SettingsReader.Read(Node, "node.conf");

        var open = Leaves(AkkaConfiguration.Of(settings).Root.GetObject(), []).Where(path => path[0] == "akka" && ReservedSettings.ReasonAgainst(path) is null);

        Assert.Equal(Tunable.Order(), open.Select(path => string.Join('.', path)).Order());
    }

    [Theory]
    [InlineData("akka.cluster = null")]
    [InlineData("akka = null")]
    [InlineData("akka.cluster = null, akka.cluster { log-info = off }")]
    public void Null_does_not_remove_a_setting_of_AkkaHa(string text) =>
        Assert.Equal(
            ["voter", "crm", "level-5", "level-6", "level-7"], Of(text).GetStringList("akka.cluster.roles"));

    [Theory]
    [InlineData("akka.cluster = 5", "akka.cluster is '5'; expected an object")]
    [InlineData("akka.loggers = own", "akka.loggers is 'own'; expected a list")]
    [InlineData("akka.loglevel = [INFO]", "akka.loglevel is a list; expected a single value")]
    [InlineData("akka.loglevel = LOUD", "akka.loglevel is 'LOUD'; expected DEBUG, INFO, WARNING, ERROR or OFF")]
    [InlineData("akka.stdout-loglevel = LOUD", "akka.stdout-loglevel is 'LOUD'; expected DEBUG, INFO, WARNING, ERROR or OFF")]
    [InlineData("akka.loglevel { info = on }", "akka.loglevel is an object; expected 'INFO'")]
    [InlineData("akka.log-config-on-start = yes", "akka.log-config-on-start is 'yes'; expected a value such as off")]
    [InlineData("akka.remote.handshake-timeout = soon", "akka.remote.handshake-timeout is 'soon'; expected a value such as 15 s")]
    public void A_value_of_another_kind_is_refused(string text, string message) =>
        Assert.Contains(message, Assert.Throws<SettingsException>(() => Of(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(
        "akka.remote.handshake-timeuot = 5s",
        "node.conf:2:33: akka.remote.handshake-timeuot is not a built-in Akka.NET setting; "
        + "did you mean handshake-timeout?")]
    [InlineData(
        "akka.own-extension { a = 1, b = 2 }",
        "node.conf:2:20: akka.own-extension is not a built-in Akka.NET setting")]
    public void A_key_unknown_to_Akka_NET_raises_a_warning_and_is_passed_on(string text, string warning)
    {
        var settings = SettingsReader.Read(Node + text, "node.conf");

        Assert.Equal(warning, Assert.Single(settings.Warnings));
        Assert.NotEmpty(Leaves(settings.OwnAkka.Root.GetObject(), []));
    }

    [Fact]
    public void Every_value_reaches_Akka_NET_as_it_was_written() => Prop.ForAll(Generated.Root, root =>
    {
        var written = new HoconObject(default, new([KeyValuePair.Create("own", (HoconValue)root)]));
        var config = AkkaSettingsReader.Read(written).Settings.WithFallback("own.d-e = 7, own.other = 8");
        return Same(root, config.GetValue("own"), "d-e", "other");
    }).Check(FsCheck.Config.QuickThrowOnFailure.WithMaxTest(200).WithReplay(20_261_220, 1));

    [Fact]
    public void Akka_NET_reads_quotes_backslashes_lists_times_and_keys_with_dots()
    {
        var config = Of("""
            own { text = "a \"quoted\" \\ word", list = ["a, b", "[c]", "#d"], time = 2 minutes, "key.with.dots" = "${x}", lines = "one\ntwo" }
            """);

        Assert.Equal("a \"quoted\" \\ word", config.GetString("own.text"));
        Assert.Equal(["a, b", "[c]", "#d"], config.GetStringList("own.list"));
        Assert.Equal(TimeSpan.FromMinutes(2), config.GetTimeSpan("own.time"));
        Assert.Equal("${x}", config.GetString("own.\"key.with.dots\""));
        Assert.Equal("one\ntwo", config.GetString("own.lines"));
    }

    private static Akka.Configuration.Config Of(string text) => AkkaConfiguration.Of(SettingsReader.Read(Node + text, "node.conf"));

    private static IEnumerable<string[]> Leaves(AkkaObject value, string[] path) =>
        value.Items.SelectMany(i => i.Value.IsObject() ? Leaves(i.Value.GetObject(), [.. path, i.Key]) : [[.. path, i.Key]]);

    private static bool Same(HoconValue written, AkkaValue? read, params string[] added) => written switch
    {
        // Akka.NET trims strings, and cannot represent the string "null".
        HoconText text => read!.GetString() == (text.Text?.Trim() is "null" ? null : text.Text?.Trim()),
        HoconList list => read!.GetArray().Count == list.Items.Count && list.Items.Index().All(i => Same(i.Item, read.GetArray()[i.Index])),
        HoconObject o => o.Fields.All(f => f.Value is HoconText { Text: null } || Same(f.Value, read!.GetObject().GetKey(f.Key)))
            && read!.GetObject().Items.Keys.All(key => added.Contains(key) || o.TryGet(key, out _)),
        _ => false,
    };
}
