using System.Text.RegularExpressions;

namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// Extra QEMU options of a disk or NIC, such as <c>serial=DATA01,readonly=on</c>. A comma within a value is doubled.
/// Options that affect image locks, caching or the path to the disk are not allowed.
/// </summary>
internal static partial class DeviceOptions
{
    // How QEMU treats the image.
    private static readonly string[] _image = ["readonly", "snapshot", "size", "discard", "detect-zeroes", "werror", "rerror"];

    // What the guest sees.
    private static readonly string[] _disk =
        ["serial", "model", "wwn", "vendor", "product", "rotation_rate", "bootindex", "bus", "addr", "unit", "scsi-id", "lun"];

    private static readonly string[] _nic = ["host_mtu", "bootindex", "bus", "addr"];

    public static string? DiskProblem(string options) =>
        Problem(options, name => IsOfImage(name) || _disk.Contains(name), [.. _image, "throttling.…", .. _disk]);

    public static string? NicProblem(string options) => Problem(options, _nic.Contains, _nic);

    public static string? Value(string options, string name) =>
        options.Length == 0 ? null : Parts(options).LastOrDefault(part => part.Name == name).Value;

    public static IEnumerable<string> Names(string options) => Parts(options).Select(part => part.Name);

    /// <summary>The options for the image, each preceded by a comma.</summary>
    public static string OfImage(string options) => Joined(options, IsOfImage);

    /// <summary>The options for the guest's device, each preceded by a comma.</summary>
    public static string OfDevice(string options) => Joined(options, name => !IsOfImage(name));

    /// <summary>Formats one option, escaping its commas.</summary>
    public static string Write(string name, string value) => $"{name}={QemuOptions.Escape(value)}";

    private static bool IsOfImage(string name) => _image.Contains(name) || Throttling().IsMatch(name);

    private static string Joined(string options, Func<string, bool> isWanted) => options.Length == 0
        ? ""
        : string.Concat(
            Parts(options).Where(part => isWanted(part.Name)).Select(part => "," + Write(part.Name, part.Value)));

    private static string? Problem(string options, Func<string, bool> isKnown, string[] known)
    {
        foreach (var (name, value) in Parts(options))
        {
            if (value.Length == 0)
                return $"'{name}' has no value; expected NAME=VALUE,…";
            if (!isKnown(name))
                return $"'{name}' is not one of {string.Join(", ", known)}";
        }

        return null;
    }

    private static IEnumerable<(string Name, string Value)> Parts(string options) =>
        from part in QemuOptions.Parts(options)
        where part.Length > 0
        let words = part.Split('=', 2)
        select (words[0].Trim(), words.Length > 1 ? words[1].Trim() : "");

    [GeneratedRegex(@"\Athrottling\.(bps|iops)-(total|read|write)(-max(-length)?)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Throttling();
}
