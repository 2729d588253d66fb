using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Disks;

/// <summary>
/// QEMU's name of an RBD image: <c>POOL/[NAMESPACE/]IMAGE[@SNAPSHOT][:OPTION=VALUE…]</c>, with backslash escapes.
/// </summary>
internal sealed partial record RbdName(string Pool, string Namespace, string Image, string Snapshot)
{
    public const string DefaultPool = "rbd";

    private IReadOnlyList<string[]> Options { get; init; } = [];

    public static RbdName Parse(string text)
    {
        var parts = Split(text, ':');
        var image = Split(parts[0], '@');
        var place = Split(image[0], '/').Select(Unescape).ToList();
        return new RbdName(
            place is [{ Length: > 0 } pool, _, ..] ? pool : DefaultPool,
            place.Count > 2 ? place[1] : "",
            place[^1],
            image.Length > 1 ? Unescape(image[1]) : "")
        {
            Options = [.. parts.Skip(1).Select(option => Unescape(option).Split('=', 2))],
        };
    }

    /// <summary>All values of an option. Ceph accepts dashes for the underscores in its name.</summary>
    public IEnumerable<string> Values(string key) =>
        from option in Options where option.Length == 2 && option[0].Replace('-', '_') == key select option[1];

    /// <summary>The value that takes effect; null if the option is not given.</summary>
    public string? Option(string key) => Values(key).LastOrDefault();

    private static string[] Split(string text, char separator) =>
        Regex.Split(text, $@"(?<!\\){separator}", RegexOptions.CultureInvariant);

    private static string Unescape(string text) => Escape().Replace(text, "$1");

    [GeneratedRegex(@"\\(.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();
}
