using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaHa.Core.Model;

/// <summary>Names the permitted writer of a VM's disks. It is stored next to them.</summary>
/// <param name="Token">The token of the start or migration that wrote it.</param>
/// <param name="Owner">The boot that owns them.</param>
/// <param name="At">When it was written, on the writer's wall clock; for display only.</param>
public sealed record OwnershipRecord(Token Token, Boot Owner, DateTimeOffset At)
{
    // The last member of the JSON object. It covers the text before it.
    private const string ChecksumKey = "crc32c";

    /// <summary>The guest, in a disk's record; null in a guest's record, whose name identifies it.</summary>
    public ResourceId? Guest { get; init; }

    /// <summary>The guest's name for the disk.</summary>
    public string? Disk { get; init; }

    /// <summary>The guest's cluster; empty if the writer did not know it, as in earlier versions.</summary>
    public Guid Cluster { get; init; }

    /// <summary>The record as text.</summary>
    public string ToText()
    {
        var text = Text();
        if (Guest is { } guest)
            text["guest"] = guest.ToString();
        if (Disk is not null)
            text["disk"] = Disk;
        if (Cluster != Guid.Empty)
            text["cluster"] = Cluster.ToString();
        text[ChecksumKey] = Checksum.Of(text.ToJsonString()[..^1]);
        return text.ToJsonString() + "\n";
    }

    private JsonObject Text() => new()
    {
        ["version"] = 1,
        ["epoch"] = Token.Epoch.Number,
        ["epochNode"] = Token.Epoch.Node.Value,
        ["epochUid"] = Token.Epoch.ProcessUid,
        ["index"] = Token.Index,
        ["node"] = Owner.Node.Value,
        ["boot"] = Owner.Id.Value,
        ["at"] = At.ToString("O", CultureInfo.InvariantCulture),
    };

    /// <summary>Reads a record.</summary>
    /// <exception cref="FormatException">The text is not a valid record.</exception>
    public static OwnershipRecord Parse(string text)
    {
        try
        {
            var json = JsonNode.Parse(text) as JsonObject ?? throw new FormatException("no ownership record");
            if (json["version"]?.GetValue<int>() != 1)
                throw new FormatException("an ownership record of an unknown version");
            if (json[ChecksumKey] is { } checksum && checksum.GetValue<uint>() != Checksum.Of(BeforeChecksum(text)))
                throw new FormatException("an ownership record that does not match its checksum");
            var epochNode = json["epochNode"]!.GetValue<string>();
            var epoch = new Epoch(
                json["epoch"]!.GetValue<long>(),
                epochNode.Length == 0 ? default : new NodeName(epochNode),
                json["epochUid"]!.GetValue<long>());
            return new OwnershipRecord(
                new Token(epoch, json["index"]!.GetValue<long>()),
                new Boot(new NodeName(json["node"]!.GetValue<string>()), new BootId(json["boot"]!.GetValue<string>())),
                DateTimeOffset.Parse(json["at"]!.GetValue<string>(), CultureInfo.InvariantCulture))
            {
                Guest = json["guest"] is { } guest ? ResourceId.Parse(guest.GetValue<string>()) : null,
                Disk = json["disk"]?.GetValue<string>(),
                Cluster = json["cluster"] is { } cluster ? Guid.Parse(cluster.GetValue<string>()) : Guid.Empty,
            };
        }
        catch (Exception e)
            when (e is JsonException or NullReferenceException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException("a damaged ownership record", e);
        }
    }

    private static string BeforeChecksum(string text) => text[..text.LastIndexOf(',')];
}

/// <summary>How a change of owner ended.</summary>
internal enum OwnershipVerdict
{
    /// <summary>The record is written and read back.</summary>
    Taken,

    /// <summary>The existing record has a newer token, so this command is out of date.</summary>
    Newer,

    /// <summary>
    /// Another guest holds the record from an older command. The start is refused while that guest may run with the
    /// disk, which the CRM knows.
    /// </summary>
    Held,

    /// <summary>The storage or record is inaccessible. The start is refused; another node may be tried.</summary>
    Unreachable,
}

/// <summary>The result of a change of owner.</summary>
/// <param name="Verdict">How it ended.</param>
/// <param name="Detail">A sentence naming the VM, the storage and the cause.</param>
/// <param name="Found">The previous record.</param>
internal sealed record OwnershipOutcome(OwnershipVerdict Verdict, string Detail, OwnershipRecord? Found = null)
{
    /// <summary>Whether an unreachable record may only wait for a dead node's lock or lease to expire.</summary>
    internal bool IsLocked { get; init; }
}
