using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>
/// Device names that a host assigns in discovery order, such as <c>/dev/sdb</c>. On another node, or after a reboot,
/// such a name may refer to another guest's disk.
/// </summary>
internal static partial class UnstableDeviceNames
{
    public static IEnumerable<string> Warnings(ResourceDefinition guest) =>
        from use in DiskUse.Of(guest)
        where use.Identity.Path is { } path && UnstableName().IsMatch(path)
        select $"""
            WARNING: {use.Identity.Path} may be another disk on another node, or after a reboot. {guest.Id} would overwrite it.
              find a persistent name:  udevadm info --query=symlink {use.Identity.Path}
              then configure it:       akkaha set {guest.Id} --disk …
            """;

    [GeneratedRegex(
        @"\A/dev/((sd|vd|xvd|mapper/mpath)[a-z]+|(dm-|rbd|nbd|loop|nvme[0-9]+n)[0-9]+)((p|-part)?[0-9]+)?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UnstableName();
}
