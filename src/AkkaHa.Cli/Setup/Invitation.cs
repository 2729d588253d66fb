using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Setup;

/// <summary>Everything that a node needs to join. It contains secrets, and is sent over SSH.</summary>
/// <param name="Node">The joining node.</param>
/// <param name="Address">The address at which the others reach it.</param>
/// <param name="Files">Its files, by path relative to the configuration directory.</param>
internal sealed record Invitation(NodeName Node, string Address, IReadOnlyDictionary<string, byte[]> Files)
{
    private const int Version = 1;

    private static readonly TimeSpan ToleranceOf050 = TimeSpan.FromSeconds(2);

    public InheritedWatchdog? Watchdog { get; init; }

    /// <summary>The inviting node's, from which timeouts follow that all nodes must share. Null for auto.</summary>
    public TimeSpan? FreezeTolerance { get; init; }

    /// <inheritdoc cref="PageCertificateOffer.InviterServes" />
    public bool? ServesPlatformCertificate { get; init; }

    public string Write() => new JsonObject
    {
        ["invitation"] = Version,
        ["node"] = Node.Value,
        ["address"] = Address,
        ["watchdog"] = Watchdog?.Write(),
        ["freezeTolerance"] = FreezeTolerance?.TotalSeconds,
        ["platformCertificate"] = ServesPlatformCertificate,
        ["files"] = new JsonObject(
            Files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)Convert.ToBase64String(file.Value)))),
    }.ToJsonString();

    /// <exception cref="FormatException">The text is not a valid invitation, or has another version.</exception>
    public static Invitation Read(string text)
    {
        try
        {
            var json = JsonNode.Parse(text)?.AsObject() ?? throw new FormatException("It is empty.");
            if ((int?)json["invitation"] != Version)
            {
                throw new FormatException(
                    "It was created by a different AkkaHa version. Install the same version on both nodes.");
            }
            var files = json["files"]!.AsObject()
                .ToDictionary(file => file.Key, file => Convert.FromBase64String((string)file.Value!));
            static bool IsOutside(string name) => name.Contains("..", StringComparison.Ordinal) || Path.IsPathRooted(name);
            return files.Keys.FirstOrDefault(IsOutside) is { } outside
                ? throw new FormatException($"It would write {outside}, which is outside the configuration.")
                : new Invitation(new NodeName((string)json["node"]!), (string)json["address"]!, files)
                {
                    Watchdog = json["watchdog"] is { } watchdog ? InheritedWatchdog.Read(watchdog) : null,
                    ServesPlatformCertificate = (bool?)json["platformCertificate"],
                    FreezeTolerance = !json.TryGetPropertyValue("freezeTolerance", out var seconds) ? ToleranceOf050
                        : seconds is null ? null : TimeSpan.FromSeconds((double)seconds),
                };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or NullReferenceException or ArgumentException)
        {
            throw new FormatException($"Invalid invitation: {(text.Length == 0 ? "it is empty" : e.Message)}");
        }
    }
}
