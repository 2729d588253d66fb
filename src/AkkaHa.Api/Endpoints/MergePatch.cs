using System.Text.Json.Nodes;

namespace AkkaHa.Api.Endpoints;

/// <summary>
/// JSON merge patch (RFC 7396): omitted properties are kept, null removes one, and objects are merged. The target must
/// list every property that it can have.
/// </summary>
internal static class MergePatch
{
    /// <exception cref="FormatException">The patch has a property that the target lacks.</exception>
    public static void Apply(JsonObject to, JsonObject change)
    {
        foreach (var (name, value) in change)
        {
            if (!to.ContainsKey(name))
            {
                throw new FormatException(
                    $"unknown property '{name}'; expected one of {string.Join(", ", to.Select(known => known.Key))}");
            }
            if (value is null)
                to.Remove(name);
            else if (value is JsonObject inner && to[name] is JsonObject known)
                Apply(known, inner);
            else
                to[name] = value.DeepClone();
        }
    }
}
