using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What follows from an answer of a silent node's fence devices.</summary>
internal enum PowerLossStep
{
    /// <summary>Nothing yet: other levels are still being read.</summary>
    Wait,

    /// <summary>The level is to be read once more after a pause.</summary>
    ReadAgain,

    /// <summary>The devices of the level are to be asked whose power they switch.</summary>
    Identify,

    /// <summary>The node has no power.</summary>
    Found,

    /// <summary>It cannot be told.</summary>
    GiveUp,
}

/// <summary>
/// Whether a node that fell silent has lost its power, by a reading of all its fence levels at once. It goes by the rules of a proof: all devices of a level, and
/// none whose "off" may be that of another node.
/// </summary>
/// <param name="Levels">How many levels are read.</param>
/// <param name="Times">How often in a row a level must read off.</param>
internal sealed record PowerLoss(int Levels, int Times)
{
    /// <summary>Nothing has come for so long: the reading is given up.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The same where no fence follows that would ask again. A slow BMC needs two calls a reading.</summary>
    public static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(45);

    // With two seconds between readings, these outlast HostAnswers.BmcSettling.
    private const int DisputedReadings = 6;

    private int Ended { get; init; }

    private bool WasDisputed { get; init; }

    /// <summary>The pause before the next reading. A BMC that a TCP reset contradicts gets time to settle.</summary>
    internal TimeSpan Pause(TimeSpan usual) => WasDisputed ? AwaitedPower.Pause : usual;

    /// <summary>Whether all other nodes answer, those that the log does not know included.</summary>
    /// <param name="self">The node that reads.</param>
    /// <param name="target">The silent node.</param>
    /// <param name="configured">All nodes.</param>
    /// <param name="answers">Whether a node answers on the network.</param>
    public static bool OthersAnswer(NodeName self, NodeName target, IEnumerable<NodeName> configured, Func<NodeName, bool> answers) =>
        configured.All(node => node == target || node == self || answers(node));

    /// <summary>A level was read.</summary>
    /// <param name="number">How often by now.</param>
    /// <param name="words">What its devices say.</param>
    /// <param name="othersAnswer">Whether all other nodes answer: if cables are crossed, what reads off is another node, and one that answers is not.</param>
    /// <param name="host">What the host itself says; null where it was not asked.</param>
    public (PowerLoss Next, PowerLossStep Step) WasRead(int number, IReadOnlyCollection<PowerWord> words, bool othersAnswer, DeviceWord? host = null)
    {
        var isDisputed = words.Any(w => host == HostAnswers.DisputedReset(w.Node));
        if ((host is { IsOn: true } && !isDisputed) || words.Any(w => w.IsMachineOn))
            return (this, PowerLossStep.GiveUp);
        if (words.Any(w => !w.Word.IsOff))
            return Fail();
        if (number < Times || (isDisputed && number < DisputedReadings))
            return (this with { WasDisputed = isDisputed }, PowerLossStep.ReadAgain);
        return (this, othersAnswer ? PowerLossStep.Found : PowerLossStep.Identify);
    }

    /// <summary>The devices of a level were asked whose power they switch.</summary>
    /// <param name="isTarget">Whether each of them has named this very node.</param>
    public (PowerLoss Next, PowerLossStep Step) Identified(bool isTarget) => isTarget ? (this, PowerLossStep.Found) : Fail();

    /// <summary>A level tells nothing.</summary>
    public (PowerLoss Next, PowerLossStep Step) Fail() => (this with { Ended = Ended + 1 }, Ended + 1 == Levels ? PowerLossStep.GiveUp : PowerLossStep.Wait);
}
