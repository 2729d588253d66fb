using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Determines whether a host that is presumed off has power again, from one reading of its fence devices and one probe
/// of its address.
/// </summary>
/// <param name="Awaited">The number of outstanding answers.</param>
internal sealed record PowerReturn(int Awaited)
{
    /// <summary>A BMC without mains power never answers, and must not keep guests from starting.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The device that shows the host on, or <see cref="NoticePower.ByNetwork"/>; null if none does.</summary>
    public string? OnBy { get; private init; }

    /// <summary>Whether no further answer can change it.</summary>
    public bool IsSettled => Awaited == 0;

    /// <summary>
    /// Whether "on" from a device is meaningful. An outlet stays on when its host is shut down, so it counts only if it
    /// was off at the time of the proof.
    /// </summary>
    public static bool IsMeaningful(Proof proof, string device, bool readsMachine) =>
        readsMachine || proof.Kind == ProofKind.Operator || (proof.Kind == ProofKind.Device && proof.Devices.Contains(device));

    /// <summary>A device has answered. The host's own BMC is decisive.</summary>
    public PowerReturn WithReading(string device, bool readsMachine, FenceReading reading) =>
        readsMachine && (reading.IsOn || reading.IsOff)
            ? new PowerReturn(0) { OnBy = reading.IsOn ? device : null }
            : new PowerReturn(Awaited - 1) { OnBy = reading.IsOn ? device : OnBy };

    /// <summary>
    /// The host was probed. If it responds it is on, whatever its devices read. Only a refused connection waits for
    /// the BMC that names its UUID, which may read off.
    /// </summary>
    public PowerReturn WithProbe(NodeName node, HostReply reply, bool hasOwnBmc) =>
        HostAnswers.Weigh(node, reply, isOwnBmcOff: hasOwnBmc) is { IsOn: true } reading
            ? new(reading == HostAnswers.DisputedReset(node) ? Awaited - 1 : 0) { OnBy = NoticePower.ByNetwork }
            : this with { Awaited = Awaited - 1 };
}
