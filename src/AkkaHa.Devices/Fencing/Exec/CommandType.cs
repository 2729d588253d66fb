using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Fencing.Exec;

/// <summary>
/// Classifies commands by device type. Two devices of one type read two hosts, but a BMC and a plug may read the same
/// host.
/// </summary>
internal static partial class CommandType
{
    /// <summary>
    /// The program's name. For a shell or another wrapper it includes the arguments, without their digits, which
    /// identify plugs and nodes.
    /// </summary>
    public static string Of(IReadOnlyList<string> command) =>
        Path.GetFileName(command[0]) is var program && Runner().IsMatch(program)
            ? string.Concat(string.Join(' ', command.Skip(1).Prepend(program)).Where(letter => !char.IsAsciiDigit(letter)))
            : program;

    [GeneratedRegex(@"^((ba|da|k|z|s)?sh|busybox|(python|perl|ruby|php|lua|tclsh)[0-9.]*|node|expect|env|sudo|doas|su|runuser|setpriv|sshpass|timeout|nice|flock|nsenter|ip|systemd-run|docker|podman)$")]
    private static partial Regex Runner();
}
