using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// Opens the disks that need a passphrase or a login, read-only and without locks, with the options that libvirt would
/// give QEMU and with this host's secrets. <c>qemu-storage-daemon</c> does that, since a QEMU would count as a copy.
/// </summary>
internal sealed partial class SecretTrial(DomainClient client, LibvirtFiles files, IToolRunner tools, TimeProvider time)
{
    private const string Program = "qemu-storage-daemon";
    private const int HeaderBytes = 4096;

    // Unlocking takes seconds of CPU time, and a new passphrase shows in the header. A new login shows nowhere.
    private static readonly TimeSpan _unlockLifetime = TimeSpan.FromDays(1);
    private static readonly TimeSpan _loginLifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _headerTimeout = TimeSpan.FromSeconds(2);

    private readonly DeviceThread _headers = new("key-slots");
    private readonly SlowChecks _opened = new(time);

    private sealed record Secret(string Name, string Base64);

    /// <inheritdoc cref="SlowChecks.Idle" />
    public Task Idle => _opened.Idle;

    // The type and the length of the extension that locates the key slots in a qcow2 image.
    private static ReadOnlySpan<byte> KeySlotExtension => [0x05, 0x37, 0xbe, 0x77, 0, 0, 0, 16];

    public async Task<List<string>> DoubtsAsync(XElement domain, HostAnswers host, FileIdentity? qemu)
    {
        List<string> doubts = [];
        foreach (var disk in domain.Devices("disk").Where(disk => disk.Descendants("secret").Any()))
        {
            foreach (var image in DomainImages.Layers(disk))
            {
                if (await RefusalAsync(domain, image, host, qemu).ConfigureAwait(false) is { } refusal)
                    doubts.Add($"<disk> {disk.Get("target", "dev")} {refusal} (virsh secret-set-value)");
            }
        }

        return doubts;
    }

    private async Task<string?> RefusalAsync(XElement domain, XElement image, HostAnswers host, FileIdentity? qemu)
    {
        var key = await SecretAsync(image, "encryption", host).ConfigureAwait(false);
        var login = await SecretAsync(image, "auth", host).ConfigureAwait(false);
        if ((key ?? login) is null || await host.PathOfAsync(image).ConfigureAwait(false) is not { } path)
            return null;
        var isFile = path.StartsWith('/') && !path.StartsWith("/dev/", StringComparison.Ordinal);
        if ((isFile ? await KeySlotsAsync(files.Local(path)).ConfigureAwait(false) : "") is not { } slots)
            return null;

        // One login stands for all images of its pool or target.
        var account = string.Concat(Parts(image, "host").Concat(Parts(image, "auth")));
        var question = key is not null ? path : $"{image.Get("source", "name")?.Split('/')[0]} {account}";
        var stamp = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{key} {login} {slots}")));
        return await _opened.FindingAsync(
            question,
            stamp,
            refusal => refusal is null && key is not null ? _unlockLifetime : _loginLifetime,
            () => OpenAsync(Alone(domain, image, path), key, login, isFile ? path : null, qemu)).ConfigureAwait(false);
    }

    private async Task<string?> OpenAsync(string domain, Secret? key, Secret? login, string? file, FileIdentity? qemu)
    {
        string[] toNative = ["domxml-to-native", "qemu-argv", "--xml", "/dev/stdin"];
        var nodes = QemuOptions.Of(ShellWords.Split(await client.RunAsync(toNative, domain).ConfigureAwait(false)))
            .Where(option => option.Name == "blockdev").Select(option => option.Value).ToList();
        IEnumerable<JsonObject> commands =
        [
            Command("qmp_capabilities", []),
            .. from id in nodes.SelectMany(node => SecretId().Matches(node)).Select(found => found.Groups[1].Value)
               let secret = id.Contains("-format-", StringComparison.Ordinal) ? key : login
               select Command(
                   "object-add",
                   new() { ["qom-type"] = "secret", ["id"] = id, ["data"] = secret?.Base64, ["format"] = "base64" }),
            .. nodes.Select(node => Command("blockdev-add", ReadOnly(JsonNode.Parse(node)!.AsObject()))),
            Command("quit", []),
        ];
        string[] line = [.. AsReader(file, qemu), Program, "--chardev", "stdio,id=qmp", "--monitor", "qmp"];
        var input = string.Concat(commands.Select(command => command.ToJsonString() + "\n"));
        var opened = await tools.RunAsync(new ToolCommand(line[0], line[1..], TrialQemu.Timeout) { Input = input })
            .ConfigureAwait(false);
        var error = opened.Output.Split('\n').Where(reply => reply.Contains("\"error\"", StringComparison.Ordinal))
            .Select(reply => (string?)JsonNode.Parse(reply)?["error"]?["desc"]).FirstOrDefault();
        if (error is null && opened.Succeeded)
            return null;
        return WrongSecret().Match(error ?? "") is { Success: true } wrong
            ? $"does not open with the secret {(wrong.Groups["key"].Success ? key : login)?.Name}: {error}"
            : throw new IOException(error ?? opened.LastWords);
    }

    // With root squashing, only QEMU's user may read the image.
    private string[] AsReader(string? file, FileIdentity? qemu) =>
        file is not null && qemu is not null && FileIdentity.Root.Refusal(files.Local(file), FileIdentity.Read) != 0
            ? ["setpriv", $"--reuid={qemu.User}", $"--regid={qemu.Group}", "--clear-groups"]
            : [];

    private JsonObject ReadOnly(JsonObject node)
    {
        node.Remove("auto-read-only");
        (node["read-only"], node["force-share"]) = (true, true);
        if ((string?)node["filename"] is not { } path)
            return node;
        (node["filename"], node["locking"]) = (files.Local(path), "off");
        // See SharedFile: a cached read would take a delegation.
        if (Mounts.TypeAt(path) is "nfs" or "nfs4")
            node["cache"] = new JsonObject { ["direct"] = true };
        return node;
    }

    /// <summary>The key slots of a LUKS or qcow2 image; null if they cannot be read now.</summary>
    private async Task<string?> KeySlotsAsync(string path)
    {
        string Read()
        {
            using var owner = ShareOwner.ForReading(path);
            using var image = SharedFile.Open(path);
            var header = new byte[HeaderBytes];
            RandomAccess.Read(image, header, 0);
            if (header.AsSpan(..^sizeof(long)).IndexOf(KeySlotExtension) is >= 0 and var at)
            {
                var offset = BinaryPrimitives.ReadInt64BigEndian(header.AsSpan(at + KeySlotExtension.Length));
                RandomAccess.Read(image, header, Math.Max(0, offset));
            }

            return Convert.ToBase64String(header);
        }

        try
        {
            return await _headers.RunAsync(Read, _headerTimeout, time).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            return null;
        }
    }

    // libvirt gives out no private secret, but keeps it in a file unless it is ephemeral too.
    private async Task<Secret?> SecretAsync(XElement image, string use, HostAnswers host)
    {
        if (Parts(image, use).Elements("secret").ToList() is not [var secret]
            || (secret.Get("uuid") ?? secret.Get("usage")) is not { } name
            || await host.RowAsync(["secret-list"], name).ConfigureAwait(false) is not ({ } row, _))
            return null;
        var uuid = row.Split(' ')[0];
        var value = HintFile.Read(files.Local($"{files.Secrets}/{uuid}.base64")) is { Length: > 0 } stored
            ? stored
            : (await host.AskAsync(["secret-get-value", uuid]).ConfigureAwait(false)).Output;
        return string.IsNullOrWhiteSpace(value) ? null : new(name, value.Trim());
    }

    private static IEnumerable<XElement> Parts(XElement image, string name) =>
        image.Elements(name).Concat(image.Elements("source").Elements(name));

    /// <summary>A domain whose only disk is this image, without those below it.</summary>
    private static string Alone(XElement domain, XElement image, string path)
    {
        var isVolume = image.Get("type") == "volume";
        var (source, format) = (image.Element("source"), image.Get("driver", "type") ?? image.Get("format", "type"));
        var alone = DomainElements.Parse(DryRunDomain.Empty(domain));
        alone.Element("devices")!.Add(new XElement(
            "disk",
            new XAttribute("type", isVolume ? "file" : image.Get("type") ?? "file"),
            new XElement("driver", new XAttribute("type", format ?? "raw")),
            isVolume ? new XElement("source", new XAttribute("file", path), source?.Elements()) : source,
            image.Elements("auth"),
            image.Elements("encryption"),
            new XElement("backingStore"),
            new XElement("target", new XAttribute("dev", "vda"))));
        alone.Descendants("seclabel").Remove();
        return alone.Text();
    }

    private static JsonObject Command(string name, JsonObject arguments) =>
        new() { ["execute"] = name, ["arguments"] = arguments };

    [GeneratedRegex("""(?:key|password)-secret":"([^"]+)""")]
    private static partial Regex SecretId();

    // QEMU's errors are never translated. Any other one, such as that of a server which is down, proves nothing.
    [GeneratedRegex(
        "(?<key>Invalid password)|error connecting: (Permission denied|Operation not permitted)"
        + "|Auth(entication|orization) failure|returned error: 40[13]")]
    private static partial Regex WrongSecret();
}
