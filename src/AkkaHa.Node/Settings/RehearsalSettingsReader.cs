using AkkaHa.Devices.Host.Rehearsals;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.rehearsal</c>.</summary>
internal static class RehearsalSettingsReader
{
    private const long MinReserveBytes = 64L << 20;

    public static RehearsalSettings Read(Section section) => new(
        section.Text("directory") is ['/', ..] directory
            ? directory
            : throw section.Wrong("directory", "must be an absolute path"),
        section.Bytes("reserve") is >= MinReserveBytes and var reserve
            ? reserve
            : throw section.Wrong("reserve", "must be at least 64MiB"));
}
