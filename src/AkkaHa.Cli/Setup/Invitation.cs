using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Setup;

/// <summary>All that a further node needs to join: it goes over ssh, and holds secrets.</summary>
/// <param name="Node">Whom it is for.</param>
/// <param name="Address">Where the others reach it.</param>
/// <param name="Files">Its files, as paths from the folder of the configuration on.</param>
internal sealed record Invitation(NodeName Node, string Address, IReadOnlyDictionary<string, byte[]> Files)
{
    private const int Version = 1;

    public string Write() => new JsonObject
    {
        ["invitation"] = Version,
        ["node"] = Node.Value,
        ["address"] = Address,
        ["files"] = new JsonObject(Files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)Convert.ToBase64String(file.Value)))),
    }.ToJsonString();

    /// <exception cref="FormatException">It is none, or one of a later version.</exception>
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
            var files = json["files"]!.AsObject().ToDictionary(file => file.Key, file => Convert.FromBase64String((string)file.Value!));
            return files.Keys.FirstOrDefault(name => name.Contains("..", StringComparison.Ordinal) || Path.IsPathRooted(name)) is { } outside
                ? throw new FormatException($"It would write {outside}, which is outside the configuration.")
                : new Invitation(new NodeName((string)json["node"]!), (string)json["address"]!, files);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or NullReferenceException or ArgumentException)
        {
            throw new FormatException($"Invalid invitation: {(text.Length == 0 ? "it is empty" : e.Message)}");
        }
    }
}
