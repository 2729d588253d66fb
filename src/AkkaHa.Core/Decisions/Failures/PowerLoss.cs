using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>The next step after a reading of a silent node's fence devices.</summary>
internal enum PowerLossStep
{
    /// <summary>Nothing yet: other levels are still being read.</summary>
    Wait,

    /// <summary>Read the level again after a pause.</summary>
    ReadAgain,

    /// <summary>Ask the level's devices which host they control.</summary>
    Identify,

    /// <summary>The node has no power.</summary>
    Found,

    /// <summary>A power loss cannot be established.</summary>
    GiveUp,
}

/// <summary>
/// Determines whether a silent node has lost power, by reading all its fence levels at once. The rules of a proof
/// apply: all devices of a level must read off, and no reading may be that of another node.
/// </summary>
/// <param name="Levels">How many levels are read.</param>
/// <param name="Times">How many consecutive readings of a level must be off.</param>
internal sealed record PowerLoss(int Levels, int Times)
{
    /// <summary>The reading is abandoned after this long without an answer.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The timeout if no fence follows that would ask again. A slow BMC needs two calls per reading.</summary>
    public static readonly TimeSpan LongReadTimeout = TimeSpan.FromSeconds(45);

    // With two seconds between readings, these outlast HostAnswers.BmcSettling.
    private const int DisputedReadings = 6;

    private int Ended { get; init; }

    private bool WasDisputed { get; init; }

    /// <summary>The pause before the next reading. A BMC that a TCP reset contradicts gets time to settle.</summary>
    internal TimeSpan Pause(TimeSpan usual) => WasDisputed ? AwaitedPower.Pause : usual;

    /// <summary>Whether all other nodes respond on the network, including those that are not in the log.</summary>
    public static bool OthersAnswer(
        NodeName self, NodeName target, IEnumerable<NodeName> configured, Func<NodeName, bool> answers) =>
        configured.All(node => node == target || node == self || answers(node));

    /// <summary>A level was read.</summary>
    /// <param name="number">The number of readings so far.</param>
    /// <param name="verdict">What its devices and the host show.</param>
    /// <param name="othersAnswer">Whether all other nodes respond, which rules out crossed cables.</param>
    public (PowerLoss Next, PowerLossStep Step) WasRead(int number, PowerVerdict verdict, bool othersAnswer)
    {
        if (verdict is PowerVerdict.On or PowerVerdict.Contradicted)
            return (this, PowerLossStep.GiveUp);
        if (verdict == PowerVerdict.Inconclusive)
            return Fail();
        var isDisputed = verdict == PowerVerdict.Disputed;
        if (number < Times || (isDisputed && number < DisputedReadings))
            return (this with { WasDisputed = isDisputed }, PowerLossStep.ReadAgain);
        return (this, othersAnswer ? PowerLossStep.Found : PowerLossStep.Identify);
    }

    /// <summary>
    /// A level's devices were asked which host they control. <paramref name="isTarget"/> means that all named this
    /// node.
    /// </summary>
    public (PowerLoss Next, PowerLossStep Step) Identified(bool isTarget) => isTarget ? (this, PowerLossStep.Found) : Fail();

    public (PowerLoss Next, PowerLossStep Step) Fail() =>
        (this with { Ended = Ended + 1 }, Ended + 1 == Levels ? PowerLossStep.GiveUp : PowerLossStep.Wait);
}
