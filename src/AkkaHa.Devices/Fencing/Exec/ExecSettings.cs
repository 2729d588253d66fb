namespace AkkaHa.Devices.Fencing.Exec;

/// <summary>
/// A custom command, called as <c>COMMAND off|on|status NODE</c>. Exit codes are those of fence agents: 0 for success
/// or "on", 2 for "off" (<c>status</c> only), anything else for an error with its cause on standard error.
/// </summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Command">Program and leading arguments. All users can read them, so they must hold no secret.</param>
public sealed record ExecSettings(string Name, IReadOnlyList<string> Command)
{
    /// <summary>Whether the command supports <c>status</c>. Without it, an <c>off</c> cannot be verified.</summary>
    public bool HasStatus { get; init; } = true;

    /// <summary>Whether a reading of "off" is a proof. Requires <see cref="HasStatus"/>.</summary>
    public bool ProvesOff { get; init; }

    /// <summary>The timeouts.</summary>
    public FenceTiming Timing { get; init; } = new();

    /// <summary>Variables for the command, for example the path of a file with its secret.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = new Dictionary<string, string?>();
}
