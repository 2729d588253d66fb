using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Xml.Linq;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// Everything that the cluster replicates about a domain: the content of its <see cref="DriverDefinition"/>.
/// </summary>
/// <param name="Xml">The persistent XML with its passwords, without AkkaHa's metadata.</param>
/// <param name="LiveDevices">The devices in which the running guest differs from that XML.</param>
/// <param name="Snapshots">The snapshots, parents first.</param>
/// <param name="State">UEFI variables and TPM state (<see cref="FirmwareState"/>).</param>
/// <param name="PciModels">Vendor and device id of each passed-through PCI address.</param>
/// <param name="HadAutostart">Whether autostart was on before the domain was added.</param>
internal sealed partial record DomainBundle(
    string Xml,
    IReadOnlyList<string> LiveDevices,
    IReadOnlyList<DomainSnapshot> Snapshots,
    Dictionary<string, byte[]> State,
    Dictionary<string, string> PciModels,
    bool HadAutostart)
{
    public const string Driver = "libvirt";
    public const int Version = 1;

    /// <summary>Whether each firmware state file, by path, was on shared storage where the guest last ran.</summary>
    public Dictionary<string, bool>? StateSharing { get; init; }

    /// <summary>The <see cref="Devices.Drivers.Libvirt.Domains.RunningCpu"/> of its last run; null if its definition names the model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RunningCpu { get; init; }

    /// <summary>The <see cref="SecurityModels"/> of its last run; null if it had none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? RunningSecurity { get; init; }

    /// <summary>The checkpoints, oldest first; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DomainCheckpoint>? Checkpoints { get; init; }

    /// <summary>The other parts in which the running guest differs from its XML; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LiveEdit>? LiveEdits { get; init; }

    /// <summary>The files on the node that has committed it; null from a version before 0.5.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BundleOrigin? Origin { get; init; }

    /// <exception cref="IOException">The definition is damaged, or has a later format version.</exception>
    public static DomainBundle Decode(DriverDefinition definition)
    {
        if (definition.Version != Version)
            throw new IOException($"its definition has the unknown format {definition.Version}; upgrade AkkaHa here");
        try
        {
            using var packed = new MemoryStream(Convert.FromBase64String(definition.Content));
            using var json = new BrotliStream(packed, CompressionMode.Decompress);
            return JsonSerializer.Deserialize(json, BundleJson.Default.DomainBundle) ?? throw new JsonException("null");
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            throw new IOException($"its definition is damaged: {e.Message}", e);
        }
    }

    /// <summary>
    /// The XML of <see cref="Effective"/>; null if the definition is no bundle that this version reads.
    /// </summary>
    public static string? MachineIn(DriverDefinition definition)
    {
        try
        {
            return definition is { Name: Driver, IsFollowed: true } ? Decode(definition).Effective().Text() : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    public string Encode()
    {
        // Each snapshot repeats the domain, and UEFI variable stores are mostly empty.
        using var packed = new MemoryStream();
        using (var json = new BrotliStream(packed, CompressionLevel.Optimal))
            json.Write(JsonSerializer.SerializeToUtf8Bytes(this, BundleJson.Default.DomainBundle));
        return Convert.ToBase64String(packed.ToArray());
    }

    // Without checkpoints it encodes as in earlier versions, so an upgrade changes no definition.
    public DomainBundle With(IReadOnlyList<DomainCheckpoint>? checkpoints) =>
        this with { Checkpoints = checkpoints is [] ? null : checkpoints };

    public DomainBundle WithEdits(IReadOnlyList<LiveEdit> edits) =>
        this with { LiveEdits = edits is [] ? null : edits };

    /// <summary>Whether it has the same persistent XML, snapshots and checkpoints.</summary>
    public bool HasMetadataOf(DomainBundle other) =>
        Xml == other.Xml && Snapshots.SequenceEqual(other.Snapshots)
        && (Checkpoints ?? []).SequenceEqual(other.Checkpoints ?? []);

    /// <summary>The domain that a failover starts.</summary>
    public XElement Effective() =>
        LiveChanges.Apply(Domains.LiveEdits.Apply(DomainElements.Parse(Xml), LiveEdits ?? []), LiveDevices);

    [JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(DomainBundle))]
    private sealed partial class BundleJson : JsonSerializerContext;
}
