using AkkaHa.Core.Leases;

namespace AkkaHa.Core.Decisions;

/// <summary>The signs of life of a node that the CRM cannot reach.</summary>
/// <param name="Pulse">Its storage heartbeat.</param>
/// <param name="IsAlive">Whether its host is running.</param>
/// <param name="IsDaemonExpected">Whether its host was seen running while its daemon was down or rejoining.</param>
internal readonly record struct LifeSigns(Pulse Pulse, bool IsAlive, bool IsDaemonExpected)
{
    /// <summary>The signs after another probe.</summary>
    /// <param name="pulse">Its storage heartbeat.</param>
    /// <param name="answers">Whether its daemon answers datagrams, or its kernel refuses the daemon's port.</param>
    public LifeSigns With(Pulse pulse, bool answers) => new(
        pulse,
        answers || pulse is Pulse.Leased or Pulse.Isolated or Pulse.DaemonDown
            || (IsAlive && IsDaemonExpected && !Missed),
        // A daemon that is starting has opened its port, and does not answer yet.
        IsDaemonExpected || answers || pulse == Pulse.DaemonDown)
    { Missed = !answers };

    // One lost probe does not make a host dead.
    private bool Missed { get; init; }
}
