using System.Collections.Frozen;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// A node's settings for a bug report. Only values that are known to be harmless are shown: the arguments of a command
/// and the parameters of an agent or a plugin can be anything.
/// </summary>
internal static class ReportedSettings
{
    public const string Hidden = "<hidden>";

    // The keys of nodes, storages and fence devices, which reference.conf does not list.
    internal static readonly FrozenSet<string> HarmlessKeys =
    [
        "address", "second-address", "votes", "role", "zone", "after-fence",
        "type", "path", "shared", "mount-point", "nodes", "records-in", "image-locks", "release-locks",
        "pool", "namespace", "monitors", "keyring", "config-file", "portal", "target", "initiator-name",
        "agent", "host", "port", "user", "cipher", "interface", "privilege", "packet-retries", "uuid", "fingerprint",
        "password-file", "key-file", "known-hosts-file", "proves-off", "has-status", "reads-host", "disks",
        "timeout", "call-timeout", "io-timeout", "retries", "delay", "random-delay",
    ];

    /// <summary>What the files set, one line for each key.</summary>
    public static IEnumerable<string> Lines(NodeSettings settings) =>
        SettingsDiff.Values(settings).Select(setting => $"{setting.Key} = {Shown(setting.Key, setting.Value)}");

    /// <summary>The values that <see cref="Lines"/> hides, each with its key.</summary>
    public static IEnumerable<(string Key, string Value)> HiddenValues(NodeSettings settings) =>
        from setting in SettingsDiff.Values(settings)
        where !IsHarmless(setting.Key, setting.Value)
        from text in Texts(setting.Value).Skip(ProgramOf(setting.Key, setting.Value) is null ? 0 : 1)
        select (setting.Key, text);

    public static IEnumerable<string> Texts(HoconValue value) => value switch
    {
        HoconList list => list.Items.SelectMany(Texts),
        HoconObject section => section.Fields.Values.SelectMany(Texts),
        HoconText { Text: { } text } => [text],
        _ => [],
    };

    private static string Shown(string key, HoconValue value) =>
        IsHarmless(key, value) || Texts(value).All(text => text.Length == 0) ? SettingsDiff.Render(value)
        : ProgramOf(key, value) is { } program ? $"[{program}{(Texts(value).Count() > 1 ? $", {Hidden}" : "")}]"
        : Hidden;

    private static string? ProgramOf(string key, HoconValue value) =>
        IsCommand(key) && value is HoconList { Items: [HoconText { Text: { } program }, ..] } ? program : null;

    private static bool IsCommand(string key) =>
        key.EndsWith("command", StringComparison.Ordinal) || key.Contains(".commands.", StringComparison.Ordinal);

    private static bool IsHarmless(string key, HoconValue value) => !SharedText.IsSecret(key) && key.Split('.') switch
    {
        _ when IsCommand(key) => false,
        ["akkaha", "fencing", "nodes", _] => true,
        ["akkaha", "fencing", "devices", _, "plugs" or "hosts" or "secret-files", _] => true,
        ["akkaha", "fencing", "devices", _, var name] => HarmlessKeys.Contains(name),
        ["akkaha", "nodes" or "storage", _, var name] => HarmlessKeys.Contains(name),
        ["akkaha", "node" or "data-directory"] or ["akkaha", "hypervisor", "ocf", "agent"] => true,
        ["akka", ..] => Texts(value).All(text => text is "on" or "off" or "true" or "false"
            || Conversions.TryDuration(text, out _) || Conversions.TryByteSize(text, out _)),
        var path => SettingsFile.HasDefault(path),
    };
}
