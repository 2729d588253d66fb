using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Carries out one order to switch the power of a node that runs nothing. On: every device of the node, the last level first, since outlets come
/// before the management controller behind them. Off: level by level until all devices of one read off. Neither proves anything.
/// </summary>
internal sealed record PowerPursuit
{
    private const int Rounds = 3;

    private readonly NodeName _self;
    private readonly PowerTask _task;
    private readonly TimeSpan _pause;
    private readonly ImmutableList<ImmutableList<string>> _turns;

    /// <summary>Begins with the first permission.</summary>
    /// <param name="self">The node that switches.</param>
    /// <param name="task">The order.</param>
    /// <param name="levels">The names of the devices of each fence level of the node.</param>
    /// <param name="pause">The pause after the first round that failed.</param>
    public PowerPursuit(NodeName self, PowerTask task, ImmutableList<ImmutableList<string>> levels, TimeSpan pause)
    {
        (_self, _task, _pause) = (self, task, pause);
        _turns = task.Request.IsOn ? [.. levels.Reverse().SelectMany(level => level).Distinct().Select(ImmutableList.Create)] : levels;
    }

    /// <summary>How it ended, as a sentence; null while it goes on.</summary>
    public string? Result { get; private init; }

    private ImmutableList<string> Done { get; init; } = [];

    private ImmutableList<string> Failed { get; init; } = [];

    private TimeSpan NotBefore { get; init; }

    private int Turn { get; init; }

    private int Round { get; init; }

    private bool IsBusy { get; init; }

    private string Word => _task.Request.IsOn ? "on" : "off";

    /// <summary>The CRM has authority: what is due may begin.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="until">Until when the authority holds: no device is asked later.</param>
    /// <param name="refusal">Why a device must not be used for the node; null where nothing speaks against it.</param>
    /// <returns>The devices to be used now, all at once; none where nothing is due.</returns>
    public (PowerPursuit Next, ImmutableList<string> Use) Proceed(TimeSpan now, TimeSpan until, Func<string, string?> refusal)
    {
        if (IsBusy || Result is not null || now < NotBefore || now > until)
            return (this, []);
        if (Turn == _turns.Count)
            return (EndRound(now), []);
        var devices = _turns[Turn];
        var next = this with { Turn = Turn + 1 };
        return devices.Select(refusal).FirstOrDefault(reason => reason is not null) is { } reason
            ? (next.Switched(isDone: false, reason), [])
            : (next with { IsBusy = true }, devices);
    }

    /// <summary>The devices in use have ended. All must read the node's power as it is wanted, and read power at all: a mailbox that is clear, or a node's shell, is none.</summary>
    public PowerPursuit Switched(ImmutableList<(bool IsAsWanted, bool ReadsPower, string Detail)> answers) =>
        Switched(answers.All(a => a is { IsAsWanted: true, ReadsPower: true }), string.Join(" ", answers.Select(a => a.Detail)));

    /// <summary>The devices in use have ended.</summary>
    /// <param name="isDone">Whether all of them read the node's power as it is wanted.</param>
    /// <param name="detail">What they said.</param>
    public PowerPursuit Switched(bool isDone, string detail) => this with
    {
        IsBusy = false,
        Done = isDone ? Done.Add(detail) : Done,
        Failed = isDone ? Failed : Failed.Add(detail),
        // One level that is off is enough; to come on, a node may need all of its devices.
        Turn = isDone && !_task.Request.IsOn ? _turns.Count : Turn,
    };

    private PowerPursuit EndRound(TimeSpan now)
    {
        var round = Round + 1;
        return !Done.IsEmpty ? this with { Result = string.Join(" ", Done) }
            : _turns.IsEmpty
                ? this with
                {
                    Result = $"{_task.Node} was not powered {Word}: it has no fence device on {_self}. "
                        + "Do it manually.",
                }
            : round == Rounds
                ? this with
                {
                    Result = $"{_task.Node} could not be powered {Word}. Do it manually. {string.Join(" ", Failed)}",
                }
            : this with { Round = round, Turn = 0, Failed = [], NotBefore = now + (_pause * round) };
    }
}
