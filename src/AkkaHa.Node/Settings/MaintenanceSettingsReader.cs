using System.Collections.Immutable;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.maintenance</c>.</summary>
internal static class MaintenanceSettingsReader
{
    public static MaintenanceSettings Read(Section section)
    {
        var commands = section.Child("commands");
        return new(
            section.Values("commands").ToImmutableSortedDictionary(c => c.Key, c => Command(c.Key), StringComparer.Ordinal),
            section.Texts("reboot-command"))
        {
            PowerOff = section.Texts("power-off-command"),
        };

        ImmutableList<string> Command(string name) => commands.Texts(name) is [{ Length: > 0 }, ..] command
            ? command
            : throw commands.Wrong(name, "is empty; expected a program and its arguments");
    }
}
