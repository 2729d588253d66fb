using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Hypervisors.Qemu;

/// <summary>Reads QEMU's answer to <c>query-block</c>.</summary>
internal static class BlockDevices
{
    private const string Described = "json:";

    /// <summary>
    /// A file that a guest writes and that its command line does not name; null if there is none. A destination would open the files that it was started with, and
    /// the guest would go on over disks that lack its last writes.
    /// </summary>
    public static string? WrittenSinceStart(JsonNode? devices, IReadOnlyList<string> arguments) => (
        from device in devices as JsonArray ?? []
        let medium = device?["inserted"]
        where (bool?)medium?["ro"] == false
        let name = (string?)medium["file"]
        let file = FileOf(name)
        where file is not null && (file.StartsWith('/') || !file.Contains(':', StringComparison.Ordinal))
            ? !arguments.Any(argument => Names(argument, file))
            // QEMU spells disks on the network in its own way: only one that was a file before is known to be another.
            : arguments.Any(argument => argument.StartsWith("file=/", StringComparison.Ordinal) && argument.Split(',').Contains($"id={(string?)device["device"]}"))
        select file ?? name).FirstOrDefault();

    // As a whole value: disk.qcow2.snap1 does not name its base disk.qcow2.
    private static bool Names(string argument, string file) =>
        Regex.IsMatch(argument.Replace(",,", ",", StringComparison.Ordinal), $"(^|[=:\"]){Regex.Escape(file)}($|[,\"])", RegexOptions.None, TimeSpan.FromSeconds(5));

    // QEMU describes an image whose options no file name can express.
    private static string? FileOf(string? name) => name?.StartsWith(Described, StringComparison.Ordinal) == true ? FileOf(JsonNode.Parse(name[Described.Length..])) : name;

    private static string? FileOf(JsonNode? image) => image is JsonObject ? (string?)image["filename"] ?? FileOf(image["file"]) : null;
}
