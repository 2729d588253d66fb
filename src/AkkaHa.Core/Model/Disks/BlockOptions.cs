using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model.Disks;

/// <summary>
/// Finds the disks in QEMU's block options: a <c>json:{…}</c> name, or arguments such as <c>-drive</c> and
/// <c>-blockdev</c>.
/// </summary>
internal static class BlockOptions
{
    // This key holds driver options, not a child node.
    private const string Server = "server";

    // Any local user can craft a command line, and only an option's length limits its nesting depth.
    private const int LongestOption = 4096;

    /// <summary>The disks in an option tree; one unknown disk if it is invalid or names none.</summary>
    public static IReadOnlyList<DiskIdentity> Read(string storage, string json)
    {
        try
        {
            if (JsonNode.Parse(json) is JsonObject options
                && Find(storage, Nested(options), isBelow: false).ToList() is { Count: > 0 } disks)
                return disks;
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            // The caller reports the unknown disk.
        }

        return [new DiskIdentity("json:" + json, []) { IsKnown = false }];
    }

    /// <summary>The disks that a guest's extra QEMU arguments attach.</summary>
    public static IEnumerable<DiskDefinition> Drives(IReadOnlyList<string> arguments) =>
        QemuOptions.Of(arguments).Select(option => NameOf(option.Name, option.Value)).OfType<string>()
            .Select(name => new DiskDefinition("", name));

    /// <summary>The disks that QEMU writes. With <c>snapshot</c> it writes a temporary file instead.</summary>
    public static IEnumerable<DiskUse> Written(IReadOnlyList<string> arguments)
    {
        var options = QemuOptions.Of(arguments).Where(option => option.Value.Length <= LongestOption).ToList();
        // libvirt sets "read-only" on the format node, which refers to the disk's own node.
        var readOnly = options.Where(o => o.Name == "blockdev").Select(o => Node(o.Value)).Where(IsReadOnly)
            .Select(node => Text(node, "file")).Where(name => name.Length > 0).ToHashSet();
        var isSnapshot = arguments.Any(argument => argument is "-snapshot" or "--snapshot");
        return from option in options
               let node = option.Name is "blockdev" or "drive" ? Node(option.Value) : []
               let isWritten = option.Name == "blockdev"
                   ? !readOnly.Contains(Text(node, "node-name"))
                   : !(Flag(node, "snapshot") ?? isSnapshot)
               where isWritten
               let name = NameOf(option.Name, option.Value)
               where name is not null
               from use in DiskUse.Of(new DiskDefinition("", name))
               where !use.Identity.IsBelow
               select use;
    }

    private static JsonObject Node(string value)
    {
        try
        {
            var node = value.StartsWith('{') ? Nested(JsonNode.Parse(value)!.AsObject()) : Options(value);
            // Strings are decoded lazily, so read them all here to catch a malformed one.
            _ = node.Select(option => Text(node, option.Key)).ToList();
            return node;
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            return [];
        }
    }

    private static bool IsReadOnly(JsonObject node) =>
        Flag(node, "read-only", "readonly") == true || Text(node, "media") == "cdrom";

    // The spellings that QEMU accepts.
    private static bool? Flag(JsonObject node, params string[] keys) => Text(node, keys) switch
    {
        "on" or "yes" or "true" or "y" => true,
        "off" or "no" or "false" or "n" => false,
        _ => null,
    };

    private static string? NameOf(string argument, string value) => argument switch
    {
        "hda" or "hdb" or "hdc" or "hdd" or "fda" or "fdb" or "sd" or "pflash" or "mtdblock" => value,
        // drive.ID.KEY=VALUE; commas are not doubled here.
        "set" when value.Split('=', 2) is [var key, var set] && key.Split('.', 3) is ["drive", _, var option] =>
            JsonName(Drive(new JsonObject { [option] = set }).ToJsonString()),
        "drive" => JsonName(Drive(Options(value)).ToJsonString()),
        "blockdev" => JsonName(value.StartsWith('{') ? value : Options(value).ToJsonString()),
        _ => null,
    };

    // Many nodes are not disks and only refer to their child node.
    private static string? JsonName(string json) => Read("", json).Any(disk => disk.IsKnown) ? "json:" + json : null;

    // In -drive, "file" is a file name. Elsewhere it names another node.
    private static JsonObject Drive(JsonObject options)
    {
        if (options["file"] is { } file && options.Remove("file"))
            options["filename"] = file;
        return options;
    }

    private static JsonObject Options(string text)
    {
        var options = new JsonObject();
        foreach (var part in QemuOptions.Parts(text).Select(p => p.Split('=', 2)))
            options[part.Length > 1 ? part[0] : "driver"] = part[^1];
        return options;
    }

    // "file.driver" is "driver" within "file".
    private static JsonObject Nested(JsonObject flat)
    {
        var root = new JsonObject();
        foreach (var (key, value) in flat)
        {
            var at = root;
            var parts = key.Split('.');
            foreach (var part in parts[..^1])
                at = Child(at, part);
            if (value is JsonObject inner)
            {
                var below = Child(at, parts[^1]);
                foreach (var (name, option) in Nested(inner).ToList())
                    below[name] = option?.DeepClone();
            }
            else if (at[parts[^1]] is not JsonObject)
            {
                at[parts[^1]] = value?.DeepClone();
            }
        }

        return root;
    }

    private static JsonObject Child(JsonObject node, string key)
    {
        if (node[key] is JsonObject known)
            return known;
        var below = new JsonObject();
        node[key] = below;
        return below;
    }

    private static IEnumerable<DiskIdentity> Find(string storage, JsonObject node, bool isBelow)
    {
        isBelow |= IsReadOnly(node);
        IEnumerable<DiskIdentity> found = ProtocolDisk(node) is { } disk ? [disk]
            : Text(node, "filename") is { Length: > 0 } name ? DiskNames.Read(storage, name)
            : [];
        foreach (var identity in found)
            yield return identity with { IsBelow = isBelow || identity.IsBelow };
        foreach (var (key, value) in node)
        {
            foreach (var child in (value as JsonArray)?.OfType<JsonObject>() ?? (value is JsonObject one ? [one] : []))
            {
                foreach (var identity in key == Server ? [] : Find(storage, child, isBelow || key == "backing"))
                    yield return identity;
            }
        }
    }

    private static DiskIdentity? ProtocolDisk(JsonObject node)
    {
        var servers = (node[Server] as JsonArray)?.OfType<JsonObject>().ToList() ?? (node[Server] is JsonObject one ? [one] : []);
        var server = servers.FirstOrDefault() ?? node;
        var path = Text(node, "path");
        return Text(node, "driver") switch
        {
            "nbd" when Text(server, "path") is { Length: > 0 } socket => DiskNames.NbdSocket(socket, Text(node, "export")),
            "nbd" => DiskNames.Nbd(Text(server, "host"), Text(server, "port"), Text(node, "export")),
            "rbd" when Text(node, "image") is { Length: > 0 } image => DiskNames.Rbd(
                Text(node, "pool"),
                Text(node, "namespace"),
                image + (Text(node, "snapshot") is { Length: > 0 } snapshot ? "@" + snapshot : ""),
                string.Join(';', servers.Select(s => Text(s, "host")))),
            "iscsi" when Text(node, "target") is { Length: > 0 } target => DiskNames.Iscsi(target, Text(node, "lun")),
            "gluster" when Text(node, "volume") is { Length: > 0 } volume => DiskNames.Gluster(volume, path),
            "nfs" or "ssh" when path.Length > 0 => DiskNames.Remote(
                Text(node, "driver") == "ssh"
                    ? $"ssh:{(Text(server, "port") is { Length: > 0 } port ? port : "22")}"
                    : "nfs",
                Text(server, "host"),
                path),
            _ => null,
        };
    }

    private static string Text(JsonObject node, params string[] keys) =>
        keys.Select(key => node[key]).OfType<JsonValue>().FirstOrDefault()?.ToString() ?? "";
}
