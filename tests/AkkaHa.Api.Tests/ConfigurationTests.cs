using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaHa.Api.Tests;

/// <summary>A node's settings from .NET's configuration.</summary>
public sealed class ConfigurationTests
{
    private const string Json = """
        {
          "Logging": { "LogLevel": { "Default": "Warning" } },
          "AkkaHa": {
            "Node": "pve1",
            "DataDirectory": "/var/lib/app",
            "Nodes": {
              "pve1": { "Address": "127.0.0.1:4400" },
              "pve2": { "Address": "127.0.0.2:4400", "Votes": 0 }
            },
            "Storage": { "NAS": { "Type": "dir", "Path": "/mnt/nas", "Shared": true } },
            "Alerts": { "Events": ["node-lost", "incident"], "WebHook": "https://example.org/hook" },
            "Fencing": {
              "Devices": { "pdu-a": { "Type": "agent", "Agent": "fence_apc", "Parameters": { "snmp_version": "3" } } },
              "Nodes": { "pve1": [["pdu-a"]] }
            }
          }
        }
        """;

    private const string Hocon = """
        akkaha {
          node = pve1, data-directory = /var/lib/app
          nodes { pve1.address = "127.0.0.1:4400", pve2 { address = "127.0.0.2:4400", votes = 0 } }
          storage.NAS { type = dir, path = /mnt/nas, shared = True }
          alerts { events = [node-lost, incident], web-hook = "https://example.org/hook" }
          fencing {
            devices.pdu-a { type = agent, agent = fence_apc, parameters.snmp_version = 3 }
            nodes.pve1 = [[pdu-a]]
          }
        }
        """;

    [Fact]
    public void JSON_gives_the_settings_that_the_same_HOCON_gives()
    {
        var expected = SettingsReader.Read(Hocon, "node.conf");

        foreach (var configuration in new IConfiguration[] { Of(Json), Of(Json).GetSection("AkkaHa") })
        {
            using var services = new ServiceCollection().AddAkkaHa(configuration).BuildServiceProvider();
            var settings = services.GetRequiredService<NodeSettings>();
            Assert.Empty(SettingsDiff.ChangedKeys(expected, settings));
            Assert.Contains("akkaha.alerts.web-hook = <hidden>", ReportedSettings.Lines(settings));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Environment_variables_override_earlier_sources_and_rename_nothing(bool isJson)
    {
        var prefix = $"TEST{Guid.NewGuid():N}_";
        Environment.SetEnvironmentVariable($"{prefix}AKKAHA__DATADIRECTORY", "/srv/app");
        Environment.SetEnvironmentVariable($"{prefix}AKKAHA__FLAP_LIMIT", "7");
        Environment.SetEnvironmentVariable($"{prefix}AKKAHA__NODES__PVE2__VOTES", "1");
        Environment.SetEnvironmentVariable($"{prefix}AKKAHA__ALERTS__COMMAND__0", "/bin/page");
        var configuration = Builder(isJson ? Json : "{}").AddEnvironmentVariables(prefix).Build();

        var settings = Read(node => node.AddHocon(isJson ? "" : Hocon).AddConfiguration(configuration));

        Assert.Equal(("/srv/app", 7), (settings.DataDirectory, settings.FlapLimit));
        Assert.Equal([("pve1", 1), ("pve2", 1)], settings.Nodes.Values.Select(node => (node.Name.Value, node.Votes)));
        Assert.Equal(["NAS"], settings.Storages.Keys);
        Assert.Equal("/bin/page", Assert.Single(settings.Alerts!.Command));
    }

    [Fact]
    public void An_empty_array_replaces_a_list()
    {
        var configuration = Of("""{ "AkkaHa": { "Alerts": { "Events": [] } } }""");

        Assert.Empty(Read(node => node.AddHocon(Hocon).AddConfiguration(configuration)).Alerts!.Events);
    }

    [Theory]
    [InlineData("Lease:NodeTtl", "soon", "AkkaHa:Lease:NodeTtl: found 'soon'")]
    [InlineData("FlapLimit", "-1", "AkkaHa:FlapLimit: akkaha.flap-limit is -1; expected")]
    [InlineData("FlapLimt", "1", "AkkaHa:FlapLimt: akkaha.flaplimt is not a setting; did you mean akkaha.flap-limit?")]
    [InlineData("Nodes:pve2:Address", "nowhere", "AkkaHa:Nodes:pve2:Address: akkaha.nodes.pve2.address is 'nowhere'")]
    [InlineData("Alerts:Events", "incident", "AkkaHa:Alerts:Events has both a value and the key")]
    [InlineData("Data_Directory", "/srv", "are one key. Spell them alike.")]
    public void An_error_names_its_key(string key, string value, string expected)
    {
        var configuration = Builder(Json).AddInMemoryCollection([new($"AkkaHa:{key}", value)]).Build();

        var refused = Assert.Throws<SettingsException>(() => new ServiceCollection().AddAkkaHa(configuration));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_section_is_named() => Assert.StartsWith(
        "AkkaHa: akkaha.nodes",
        Assert.Throws<SettingsException>(() => new ServiceCollection().AddAkkaHa(Of("{}"))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Every_setting_can_be_spelled_without_its_hyphens()
    {
        var defaults = HoconConfigurationFactory.ParseString(SettingsFile.ReferenceText()).Value;
        var keys = KeysOf(defaults).Concat(Plugins.BuiltIn.FenceDevices.SelectMany(type => type.Keys))
            .Concat(DeviceEntry.TimingKeys).Concat(ReportedSettings.HarmlessKeys).Distinct().ToList();
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(keys.Select(key =>
            KeyValuePair.Create($"AkkaHa:{ConfigurationReader.Letters(key).ToUpperInvariant()}", (string?)""))).Build();

        var read = KeysOf(new ConfigurationReader(configuration).Read(null).Value);

        Assert.Empty(keys.Except(read));
    }

    [Fact]
    public void A_plugin_reads_its_keys_in_any_spelling_and_its_maps_as_they_are()
    {
        var configuration = Of("""
            { "AkkaHa": { "Fencing": { "Devices": { "p": {
              "OutletCount": 8, "CallTimeout": "3s", "Http": { "ExtraHeaders": { "X-Api": "1" } } } } } } }
            """);
        using var services = new ServiceCollection().AddAkkaHa(node => node.AddFenceDevice<Plug>("plug").AddHocon(Hocon)
            .AddHocon("akkaha.fencing { devices.p { type = plug, outlet-count = 2 }, nodes.pve2 = [[p]] }")
            .AddConfiguration(configuration)).BuildServiceProvider();

        var levels = services.GetRequiredService<DeviceFactory>()
            .FenceLevels(services.GetRequiredService<NodeSettings>());

        var plug = Assert.IsType<Plug>(levels[new("pve2")][0][0]);
        Assert.Equal((8, "X-Api"), (plug.Outlets, plug.Headers.Keys.Single()));
    }

    private static IEnumerable<string> KeysOf(HoconValue value) =>
        (value as HoconObject)?.Fields.SelectMany(field => KeysOf(field.Value).Prepend(field.Key)) ?? [];

    private static IConfigurationBuilder Builder(string json) =>
        new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));

    private static IConfigurationRoot Of(string json) => Builder(json).Build();

    private static NodeSettings Read(Action<AkkaHaBuilder> configure)
    {
        using var services = new ServiceCollection().AddAkkaHa(configure).BuildServiceProvider();
        return services.GetRequiredService<NodeSettings>();
    }

    private sealed class Plug(FenceDeviceContext context, PluginSettings settings) : PowerFenceDevice(context)
    {
        public int Outlets { get; } = settings.GetInt32("outlet-count");

        public IReadOnlyDictionary<string, string> Headers { get; } =
            settings.GetSection("http").GetMap("extra-headers");

        protected override Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken stop) =>
            Task.FromResult(PowerState.On);

        protected override Task SetPowerAsync(NodeName node, bool on, CancellationToken stop) => Task.CompletedTask;
    }
}
