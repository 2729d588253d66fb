using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Reload;

public sealed class SettingsDiffTests
{
    private const string Cluster = """
        akkaha {
          node = a
          data-directory = /var/lib/akkaha
          nodes { a.address = "127.0.0.1:1", b.address = "127.0.0.1:2", c.address = "127.0.0.1:3" }
          fencing.devices.staff.type = manual
          alerts.web-hook = "http://127.0.0.1:9/"
        }

        """;

    // These describe the files, and configure nothing.
    private static readonly string[] _notSettings = ["Source", "Plugins", "OwnAkka", "Warnings", "Doubts"];

    private static readonly NodeSettings _running = SettingsReader.Read(Cluster, "test");

    [Theory]
    [InlineData("nodes.d.address = \"127.0.0.1:4\"")]
    [InlineData("nodes.b.after-fence = on")]
    [InlineData("nodes.b.zone = rack-1")]
    [InlineData("nodes.b.zone = b")]
    [InlineData("storage.nfs { type = dir, path = /tmp }")]
    [InlineData("fencing.devices.night.type = manual")]
    [InlineData("fencing.nodes.b = [[staff]]")]
    [InlineData("fencing.isolated-node = alert")]
    [InlineData("fencing.heartbeat-disk = /dev/sdz")]
    [InlineData("maintenance.commands.upgrade = [/bin/true]")]
    public void A_reloadable_setting_takes_effect_without_a_restart(string setting)
    {
        var next = SettingsReader.Read($"{Cluster}akkaha.{setting}", "test");

        Assert.Empty(SettingsDiff.NeedRestart(_running, _running, next));
        Assert.Empty(Differences(SettingsDiff.Merge(_running, next), next));
    }

    [Theory]
    [InlineData("a", "the name of another node")]
    [InlineData("\"rack 1\"", "letters, digits or '-'")]
    public void A_zone_whose_name_commands_could_not_take_is_refused(string zone, string why) => Assert.Contains(
        why,
        Assert.Throws<SettingsException>(() => SettingsReader.Read($"{Cluster}akkaha.nodes.b.zone = {zone}", "test"))
            .Message);

    [Fact]
    public void Every_number_and_flag_either_takes_effect_or_is_said_to_need_a_restart()
    {
        var reference = HoconConfigurationFactory
            .FromResource("AkkaHa.Node.reference.conf", typeof(NodeSettings).Assembly);
        var defaults = SettingsDiff.Values(_running with { Source = reference });
        var tried = 0;
        foreach (var (key, value) in defaults)
        {
            if (Changed(key, value) is not { } next || Differences(_running, next).Count == 0)
                continue;
            tried++;
            var merged = SettingsDiff.Merge(_running, next);
            var needsRestart = SettingsDiff.NeedRestart(_running, _running, next).Contains(key);
            var wrong = Differences(merged, needsRestart ? _running : next);
            Assert.True(wrong.Count == 0, $"{key} (needs a restart: {needsRestart}): {string.Join(", ", wrong)}");
        }

        Assert.InRange(tried, 40, defaults.Count);
    }

    // The settings with a flag inverted or a number raised; null for another value, or if that is invalid.
    private static NodeSettings? Changed(string key, HoconValue value)
    {
        var text = (value as HoconText)?.Text ?? "";
        var other = text switch
        {
            "on" => "off",
            "off" => "on",
            _ => Regex.Replace(text, "^[0-9]+", n => $"{long.Parse(n.Value, CultureInfo.InvariantCulture) + 1}"),
        };
        try
        {
            return other == text ? null : SettingsReader.Read($"{Cluster}{key} = \"{other}\"", "test");
        }
        catch (SettingsException)
        {
            return null;
        }
    }

    private static List<string> Differences(NodeSettings one, NodeSettings other) =>
    [
        .. from field in FieldsOf(one)
           where !_notSettings.Any(name => field.Name.Contains($"<{name}>", StringComparison.Ordinal))
           where Dump(field.GetValue(one)) != Dump(field.GetValue(other))
           select field.Name,
    ];

    // Records compare their collections by reference.
    private static string Dump(object? value) => value switch
    {
        IEnumerable items and not string => $"[{string.Join(", ", items.Cast<object?>().Select(Dump))}]",
        null or string or IFormattable or bool or Delegate => $"{value}",
        _ => $"({string.Join(", ", FieldsOf(value).Select(field => Dump(field.GetValue(value))))})",
    };

    private static FieldInfo[] FieldsOf(object value) =>
        value.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
}
