namespace AkkaHa.Devices.Fencing;

/// <summary>How an attempt to switch a node ended.</summary>
public enum FenceVerdict
{
    /// <summary>The command could not be sent, or the state was not reached within the device's deadline.</summary>
    Failed,

    /// <summary>The device accepted the command, but cannot be relied on to read the state back: no proof.</summary>
    Claimed,

    /// <summary>The wanted state was read back from the device.</summary>
    Verified,
}

/// <summary>
/// The result of <see cref="IFenceDevice.OffAsync"/> or <see cref="IFenceDevice.OnAsync"/>, including failures.
/// </summary>
/// <param name="Wanted">The state that was asked for.</param>
/// <param name="Verdict">How it ended.</param>
/// <param name="IsProof">Whether "off" was read back from a device whose readings are a proof.</param>
/// <param name="Detail">A sentence that names the node, the device and, after a failure, what to check.</param>
/// <param name="Elapsed">How long the attempt took.</param>
public sealed record FenceOutcome(PowerState Wanted, FenceVerdict Verdict, bool IsProof, string Detail, TimeSpan Elapsed)
{
    /// <summary>Whether the wanted state was read back.</summary>
    public bool IsVerified => Verdict == FenceVerdict.Verified;

    /// <summary>Whether the device's last reading was "on".</summary>
    public bool IsOn { get; init; }
}
