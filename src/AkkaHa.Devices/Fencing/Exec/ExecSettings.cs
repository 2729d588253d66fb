using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Exec;

/// <summary>
/// A custom command, called as <c>COMMAND off|on|status NODE</c>. Exit codes are those of fence agents: 0 for success
/// or "on", 2 for "off" (<c>status</c> only), anything else for an error with its cause on standard error.
/// </summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Command">Program and leading arguments. All users can read them, so they must hold no secret.</param>
internal sealed record ExecSettings(string Name, IReadOnlyList<string> Command) : IFenceSettings
{
    /// <summary>Whether the command supports <c>status</c>. Without it, an <c>off</c> cannot be verified.</summary>
    public bool HasStatus { get; init; } = true;

    /// <summary>Whether a reading of "off" is a proof. Requires <see cref="HasStatus"/>.</summary>
    public bool ProvesOff { get; init; }

    /// <summary>Whether <c>status</c> reads the host's own power, as a BMC does, and not an outlet or a fabric.</summary>
    public bool ReadsHost { get; init; }

    /// <summary>The timeouts.</summary>
    public FenceTiming Timing { get; init; } = new();

    /// <summary>Variables for the command, for example the path of a file with its secret.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = new Dictionary<string, string?>();

    internal static FenceDeviceType DeviceType { get; } =
        new("exec", Read, "command", "proves-off", "has-status", "reads-host");

    bool IFenceSettings.MayOnlyCutStorage => ProvesOff && !ReadsHost;

    IFenceDevice IFenceSettings.Create(FenceHost host) => new ExecDevice(this, host.Tools, host.Time);

    string IFenceSettings.Describe(NodeName node) => $"'{string.Join(' ', Command)}'";

    private static ExecSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        var command = section.Texts("command");
        if (command.IsEmpty)
            throw section.Wrong("command", "is empty; expected a program and its arguments");
        var exec = new ExecSettings(entry.Name, command)
        {
            ProvesOff = section.Has("proves-off") && section.Flag("proves-off"),
            ReadsHost = section.Has("reads-host") && section.Flag("reads-host"),
            HasStatus = !section.Has("has-status") || section.Flag("has-status"),
            Timing = entry.Timing(new FenceTiming()),
        };
        return exec is { ProvesOff: true, HasStatus: false }
            ? throw section.Wrong(
                "proves-off",
                "is on, but has-status is off; a command without a status action cannot prove a power-off")
            : exec;
    }
}
