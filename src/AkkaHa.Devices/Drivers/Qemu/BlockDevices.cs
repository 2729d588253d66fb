using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Reads QEMU's answer to <c>query-block</c>.</summary>
internal static class BlockDevices
{
    private const string JsonPrefix = "json:";

    /// <summary>
    /// A file that the guest writes but that its command line does not name; null if there is none. A migration's
    /// destination would open the original files, and the guest would continue on disks that lack its latest writes.
    /// </summary>
    public static string? WrittenSinceStart(JsonNode? devices, IReadOnlyList<string> arguments) => (
        from device in devices as JsonArray ?? []
        let medium = device?["inserted"]
        where (bool?)medium?["ro"] == false
        let name = (string?)medium["file"]
        let file = FileOf(name)
        where file is not null && (file.StartsWith('/') || !file.Contains(':', StringComparison.Ordinal))
            ? !arguments.Any(argument => Names(argument, file))
            // QEMU respells network disks, so such a disk is known to have changed only if it was a file before.
            : arguments.Any(argument => IsFileDrive(argument, device))
        select file ?? name).FirstOrDefault();

    private static bool IsFileDrive(string argument, JsonNode device) =>
        argument.StartsWith("file=/", StringComparison.Ordinal)
        && QemuOptions.Parts(argument).Contains($"id={(string?)device["device"]}");

    // Matches whole values only: disk.qcow2.snap1 does not name its base disk.qcow2.
    private static bool Names(string argument, string file) =>
        QemuOptions.Parts(argument).Append(argument).Any(part => Regex.IsMatch(
            part, $"(^|[=:\"]){Regex.Escape(file)}($|\")", RegexOptions.None, TimeSpan.FromSeconds(5)));

    // QEMU uses JSON for an image whose options a file name cannot express.
    private static string? FileOf(string? name) => name?.StartsWith(JsonPrefix, StringComparison.Ordinal) == true
        ? FileOf(JsonNode.Parse(name[JsonPrefix.Length..]))
        : name;

    private static string? FileOf(JsonNode? image) =>
        image is JsonObject ? (string?)image["filename"] ?? FileOf(image["file"]) : null;
}
