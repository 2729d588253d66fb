using System.Globalization;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// Translates the command lines of Proxmox's <c>ha-manager</c> (with or without the program's name) and <c>pvecm</c>
/// into those of <c>akkaha</c>.
/// </summary>
internal static class ProxmoxSyntax
{
    private const string Nodes = "--nodes";

    /// <summary>The equivalent <c>akkaha</c> arguments. Other command lines are returned unchanged.</summary>
    /// <exception cref="FormatException">The command has no counterpart, or is incomplete.</exception>
    public static string[] Translate(string[] typed) => typed switch
    {
        ["ha-manager", .. var rest] => HaManager(rest),
        ["pvecm", .. var rest] => Pvecm(rest),
        ["pvesm", "status", .. var rest] => ["storage", "status", .. rest],
        ["pvesm", ..] => throw new FormatException("Only 'pvesm status' has a counterpart. See: akkaha storage --help"),
        ["groupadd" or "groupset" or "groupremove" or "groupconfig" or "set-maintenance" or "crm-command", ..] =>
            HaManager(typed),
        // Accept groupadd's --nodes option in our own group commands too.
        ["group", "add" or "set", ..] =>
        [
            .. typed.Where(word => word != Nodes).Select(word =>
                word.StartsWith(Nodes + "=", StringComparison.Ordinal) ? word[(Nodes.Length + 1)..] : word),
        ],
        ["help", .. var rest] => [.. rest, "--help"],
        _ => typed,
    };

    private static string[] HaManager(string[] typed) => typed switch
    {
        [] or ["help"] => ["--help"],
        ["add", var id, .. var rest] => ["add", Resource(id), .. Options(rest)],
        ["set", var id, .. var rest] => ["set", Resource(id), .. Options(rest)],
        ["remove", var id, .. var rest] => ["remove", Resource(id), .. rest],
        ["migrate" or "relocate", var id, .. var rest] => [typed[0], Resource(id), .. rest],
        ["config", .. var rest] => ["resource", "list", .. rest],
        // In Proxmox, failback is on unless the group sets nofailback.
        ["groupadd", var name, .. var rest] =>
        [
            "group", "add", name,
            .. Group(rest.Any(word => word.Contains("nofailback", StringComparison.Ordinal))
                ? rest
                : [.. rest, "--nofailback=0"]),
        ],
        ["groupset", var name, .. var rest] => ["group", "set", name, .. Group(rest)],
        ["groupremove", .. var rest] => ["group", "remove", .. rest],
        ["groupconfig", .. var rest] => ["group", "list", .. rest],
        ["set-maintenance", .. var rest] => ["maintenance", .. rest],
        ["crm-command", .. var rest] => CrmCommand(rest),
        ["rules", ..] => throw new FormatException(
            "Rules are made with 'akkaha group add' (which nodes) and 'akkaha affinity add' (together or apart); 'akkaha proxmox switch-over' brings those of Proxmox."),
        _ => typed,
    };

    private static string[] CrmCommand(string[] typed) => typed switch
    {
        ["migrate" or "relocate", var id, .. var rest] => [typed[0], Resource(id), .. rest],
        ["stop", var id, var seconds, .. var rest] => ["set", Resource(id), "--state", "stopped", "--within", seconds + "s", .. rest],
        ["node-maintenance", "enable", .. var rest] => ["maintenance", .. rest, "--enable"],
        ["node-maintenance", "disable", .. var rest] => ["maintenance", .. rest, "--disable"],
        ["arm-ha", .. var rest] => ["arm", .. rest],
        ["disarm-ha", "freeze" or "ignore", .. var rest] => ["disarm", .. rest],
        ["disarm-ha", .. var rest] => ["disarm", .. rest],
        _ => throw new FormatException(
            $"'crm-command {string.Join(' ', typed)}' is not known: expected migrate, relocate, stop, node-maintenance, arm-ha or disarm-ha."),
    };

    private static string[] Pvecm(string[] typed) => typed switch
    {
        [] => ["quorum", "--help"],
        ["status" or "nodes", .. var rest] => ["quorum", "status", .. rest],
        ["expected", .. var rest] => ["quorum", "expected", .. rest],
        ["add", ..] => throw new FormatException(
            "To add a node with its vote, run 'akkaha setup --join NODE' on the new node."),
        ["delnode", .. var rest] => ["node", "remove", .. rest],
        _ => throw new FormatException($"'pvecm {typed[0]}' has no counterpart: votes are given with 'akkaha voter'."),
    };

    /// <summary>Proxmox treats a bare number as a VM's id.</summary>
    internal static string Resource(string id) => id.Length > 0 && id.All(char.IsAsciiDigit) ? "vm:" + id : id;

    private static IEnumerable<string> Options(string[] typed) => Pairs(typed).SelectMany(pair => pair switch
    {
        ("--max_restart", var value) => Two("--max-restart", value),
        ("--max_relocate", var value) => Two("--max-relocate", value),
        ("--failback", "0") => ["--failback", "off"],
        ("--failback", "1") => ["--failback", "on"],
        ("--state", "enabled") => ["--state", "started"],
        ("--comment", _) => [],
        var (name, value) => Two(name, value),
    });

    /// <summary>Proxmox prefers the highest priority and defaults to 0. AkkaHa prefers the lowest.</summary>
    private static IEnumerable<string> Group(string[] typed) => Pairs(typed).SelectMany(pair => pair switch
    {
        (Nodes, { } value) => Members(value),
        ("--restricted", null or "1") => ["--restricted", "on"],
        ("--restricted", "0") => ["--restricted", "off"],
        ("--nofailback", null or "1") => ["--failback", "off"],
        ("--nofailback", "0") => ["--failback", "on"],
        ("--comment" or "--type", _) => [],
        var (name, value) => Two(name, value),
    });

    private static IEnumerable<string> Members(string text)
    {
        var nodes = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(node => node.Split(':', 2))
            .Select(node => (Name: node[0], Priority: node.Length == 1 ? 0
                : int.TryParse(node[1], NumberStyles.None, CultureInfo.InvariantCulture, out var priority) ? priority
                : throw new FormatException(
                    $"'{node[1]}' is no priority of {node[0]}: expected a whole number from 0 on; higher is preferred here, as in Proxmox.")))
            .ToList();
        var highest = nodes.Select(node => node.Priority).DefaultIfEmpty().Max();
        return nodes.Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Name}={highest - node.Priority}"));
    }

    /// <summary>
    /// Pairs options with their values. Proxmox also accepts <c>-option</c> and <c>--option=value</c>.
    /// </summary>
    private static IEnumerable<(string Name, string? Value)> Pairs(string[] typed)
    {
        for (var i = 0; i < typed.Length; i++)
        {
            if (!typed[i].StartsWith('-'))
            {
                yield return (typed[i], null);
                continue;
            }

            var parts = typed[i].Split('=', 2);
            var name = "--" + parts[0].TrimStart('-');
            if (parts.Length == 2)
                yield return (name, parts[1]);
            else if (i + 1 < typed.Length && !typed[i + 1].StartsWith('-'))
                yield return (name, typed[++i]);
            else
                yield return (name, null);
        }
    }

    private static IEnumerable<string> Two(string name, string? value) => value is null ? [name] : [name, value];
}
