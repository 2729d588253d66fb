using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Whether a host that is taken for off has power again, by one reading of its fence devices and one probe of its address.</summary>
/// <param name="Awaited">How many of them have not answered yet.</param>
internal sealed record PowerReturn(int Awaited)
{
    /// <summary>How long the devices may take. A controller without mains never answers, and must not keep guests from starting.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The device by which the host is on, or <see cref="NoticePower.ByNetwork"/>; null while there is none.</summary>
    public string? OnBy { get; private init; }

    /// <summary>Whether no further answer can change it.</summary>
    public bool IsSettled => Awaited == 0;

    /// <summary>
    /// Whether it means anything when a device reads on. An outlet is on beside a machine that is shut down, so it tells only where it did not read on at the proof.
    /// </summary>
    /// <param name="proof">By what the host is off.</param>
    /// <param name="device">The name of the device.</param>
    /// <param name="readsMachine">Whether it reads the power of the machine itself.</param>
    public static bool Tells(Proof proof, string device, bool readsMachine) =>
        readsMachine || proof.Kind == ProofKind.Operator || (proof.Kind == ProofKind.Device && proof.Devices.Contains(device));

    /// <summary>A device has answered. What the machine's own controller reads decides.</summary>
    public PowerReturn Hear(string device, bool readsMachine, DeviceWord word) =>
        readsMachine && (word.IsOn || word.IsOff)
            ? new PowerReturn(0) { OnBy = word.IsOn ? device : null }
            : new PowerReturn(Awaited - 1) { OnBy = word.IsOn ? device : OnBy };

    /// <summary>The host was probed. One that answers is on, whatever its devices would read.</summary>
    public PowerReturn HearHost(bool answers) => answers ? new PowerReturn(0) { OnBy = NoticePower.ByNetwork } : this with { Awaited = Awaited - 1 };

    /// <summary>A connection was refused. The host is on unless the BMC that names its UUID reads off.</summary>
    public PowerReturn HearReset() => new(Awaited - 1) { OnBy = NoticePower.ByNetwork };
}
