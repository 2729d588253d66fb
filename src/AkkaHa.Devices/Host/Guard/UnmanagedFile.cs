using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>
/// Keeps <see cref="KnownUnmanaged"/> for the next boot, with the shared storages. The hook has no settings, and runs
/// before the daemon.
/// </summary>
internal sealed partial class UnmanagedFile(GuardFiles files)
{
    private readonly string _path = Path.Combine(files.DataDirectory, "unmanaged-guests");

    /// <summary>Writes the file, unless it has this content.</summary>
    public void Write(KnownUnmanaged known, ImmutableList<StorageDefinition> storages)
    {
        var (epoch, index) = known.AsOf;
        var content = new Content(
            [.. known.Guests], [.. known.Unlisted.Select(id => id.ToString())], epoch.Number, epoch.Node.Value ?? "",
            epoch.ProcessUid, index, [.. storages]);
        var text = JsonSerializer.Serialize(content, UnmanagedJson.Default.Content);
        if (ReadText() != text)
            AtomicFile.Write(_path, text, FileStyle.Checked);
    }

    /// <summary>Null if the file is missing or damaged.</summary>
    public (KnownUnmanaged Known, ImmutableList<StorageDefinition> Storages)? Read()
    {
        try
        {
            if (ReadText() is not { } text
                || JsonSerializer.Deserialize(text, UnmanagedJson.Default.Content) is not { } read)
                return null;
            var epoch = new Epoch(read.Epoch, read.EpochNode == "" ? default : new(read.EpochNode), read.EpochUid);
            var unlisted = read.Unlisted.Select(ResourceId.Parse);
            return (new([.. read.Guests], new(epoch, read.Index), [.. unlisted]), [.. read.Storages]);
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            return null;
        }
    }

    private string? ReadText() => File.Exists(_path) ? CheckedFile.ReadText(_path) : null;

    private sealed record Content(
        Guid[] Guests, string[] Unlisted, long Epoch, string EpochNode, long EpochUid, long Index,
        StorageDefinition[] Storages);

    // Source-generated, because the native AOT build cannot use reflection.
    [JsonSourceGenerationOptions(
        IgnoreReadOnlyProperties = true, RespectRequiredConstructorParameters = true, UseStringEnumConverter = true)]
    [JsonSerializable(typeof(Content))]
    private sealed partial class UnmanagedJson : JsonSerializerContext;
}
