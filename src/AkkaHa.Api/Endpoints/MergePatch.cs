using System.Text.Json.Nodes;

namespace AkkaHa.Api.Endpoints;

/// <summary>
/// JSON merge patch (RFC 7396): omitted properties are kept, null removes one, and objects are merged. The target must
/// list every property that it can have.
/// </summary>
internal static class MergePatch
{
    /// <exception cref="FormatException">The patch has a property that the target lacks.</exception>
    public static void Apply(JsonObject target, JsonObject patch)
    {
        foreach (var (name, value) in patch)
        {
            if (!target.ContainsKey(name))
            {
                throw new FormatException(
                    $"unknown property '{name}'; expected one of {string.Join(", ", target.Select(known => known.Key))}");
            }
            if (value is null)
                target.Remove(name);
            else if (value is JsonObject inner && target[name] is JsonObject known)
                Apply(known, inner);
            else
                target[name] = value.DeepClone();
        }
    }
}
