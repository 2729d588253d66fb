using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Executes one request to power an idle node on or off. Power-on uses every device, last level first, since outlets
/// must be on before the BMC behind them. Power-off tries level by level until all devices of one read off. Neither is
/// a proof.
/// </summary>
internal sealed record PowerOperation
{
    private const int Rounds = 3;

    private readonly NodeName _self;
    private readonly PowerTask _task;
    private readonly TimeSpan _pause;
    private readonly ImmutableList<ImmutableList<string>> _turns;

    /// <summary>
    /// <paramref name="levels"/> holds the device names of each fence level, and <paramref name="pause"/> follows the
    /// first failed round.
    /// </summary>
    public PowerOperation(NodeName self, PowerTask task, ImmutableList<ImmutableList<string>> levels, TimeSpan pause)
    {
        (_self, _task, _pause) = (self, task, pause);
        _turns = task.Request.IsOn
            ? [.. levels.Reverse().SelectMany(level => level).Distinct().Select(ImmutableList.Create)]
            : levels;
    }

    /// <summary>The final message; null while the operation is running.</summary>
    public string? Result { get; private init; }

    public bool HasSucceeded => !Done.IsEmpty;

    private ImmutableList<string> Done { get; init; } = [];

    private ImmutableList<string> Failed { get; init; } = [];

    private TimeSpan NotBefore { get; init; }

    private int Turn { get; init; }

    private int Round { get; init; }

    private bool IsBusy { get; init; }

    private string OnOrOff => _task.Request.IsOn ? "on" : "off";

    /// <summary>
    /// Returns the devices to use now, in parallel. The CRM has authority until <paramref name="until"/>, and no device
    /// is used after that. <paramref name="refusal"/> says why a device must not be used.
    /// </summary>
    public (PowerOperation Next, ImmutableList<string> Use) Proceed(TimeSpan now, TimeSpan until, Func<string, string?> refusal)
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

    /// <summary>
    /// The devices have finished. All must read the requested state, and must really read power, which an SBD mailbox
    /// or an SSH command does not.
    /// </summary>
    public PowerOperation Switched(ImmutableList<(bool IsAsWanted, bool ReadsPower, string Detail)> answers) =>
        Switched(
            answers.All(a => a is { IsAsWanted: true, ReadsPower: true }),
            string.Join(" ", answers.Select(a => a.Detail)));

    /// <summary>The devices have finished. <paramref name="isDone"/> means that all read the requested state.</summary>
    public PowerOperation Switched(bool isDone, string detail) => this with
    {
        IsBusy = false,
        Done = isDone ? Done.Add(detail) : Done,
        Failed = isDone ? Failed : Failed.Add(detail),
        // One level suffices to power off, but powering on may need all devices.
        Turn = isDone && !_task.Request.IsOn ? _turns.Count : Turn,
    };

    private PowerOperation EndRound(TimeSpan now)
    {
        var round = Round + 1;
        return !Done.IsEmpty ? this with { Result = string.Join(" ", Done) }
            : _turns.IsEmpty
                ? this with
                {
                    Result = $"{_task.Node} was not powered {OnOrOff}: it has no fence device on {_self}. "
                        + "Do it manually.",
                }
            : round == Rounds
                ? this with
                {
                    Result = $"{_task.Node} could not be powered {OnOrOff}. Do it manually. {string.Join(" ", Failed)}",
                }
            : this with { Round = round, Turn = 0, Failed = [], NotBefore = now + (_pause * round) };
    }
}
