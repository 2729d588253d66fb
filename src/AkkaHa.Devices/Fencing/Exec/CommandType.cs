using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Fencing.Exec;

/// <summary>Tells which commands stand for the same type of device. Two of one type read two machines; a BMC and a plug may read one.</summary>
internal static partial class CommandType
{
    /// <summary>The program. One that only runs others says nothing, so its arguments count too, but for their numbers: those name plugs and nodes.</summary>
    public static string Of(IReadOnlyList<string> command) =>
        Path.GetFileName(command[0]) is var program && Runner().IsMatch(program)
            ? string.Concat(string.Join(' ', command.Skip(1).Prepend(program)).Where(letter => !char.IsAsciiDigit(letter)))
            : program;

    [GeneratedRegex(@"^((ba|da|k|z|s)?sh|busybox|(python|perl|ruby|php|lua|tclsh)[0-9.]*|node|expect|env|sudo|doas|su|runuser|setpriv|sshpass|timeout|nice|flock|nsenter|ip|systemd-run|docker|podman)$")]
    private static partial Regex Runner();
}
