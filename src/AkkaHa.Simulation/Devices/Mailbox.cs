using AkkaHa.Core.Node;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A machine's mailbox on the shared SBD disks, which its daemon polls by the rules of <see cref="Sentry"/>. Polls that
/// would find nothing are not simulated.
/// </summary>
internal sealed class Mailbox(Machine machine)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private SbdCommand _order;
    private bool _isReadable = true;

    public bool HasOrder => _order != SbdCommand.Clear;

    public bool IsReadable
    {
        get => _isReadable;
        set
        {
            _isReadable = value;
            SchedulePoll();
        }
    }

    public void Write(SbdCommand order)
    {
        _order = order;
        SchedulePoll();
    }

    /// <summary>Schedules the first poll of a newly started daemon.</summary>
    public void Begin(Coroutines process) => process.Post(_ => Poll(process, isFirst: true), null);

    private void SchedulePoll()
    {
        if (_order != SbdCommand.Clear && IsReadable && machine.Daemon is { } daemon)
            daemon.After(PollInterval * machine.Chance.NextDouble(), process => Poll(process, isFirst: false));
    }

    private void Poll(Coroutines process, bool isFirst)
    {
        if (!IsReadable)
        {
            // Only a successful poll counts as the first.
            if (isFirst)
                process.After(PollInterval, () => Poll(process, isFirst));
            return;
        }

        switch (Sentry.Judge(_order, isFirst, machine.Guests.Count > 0))
        {
            case SentryAct.Obey:
                machine.PowerOff($"its mailbox orders {_order}");
                break;
            case SentryAct.Forget or SentryAct.Mention:
                machine.World.Oracles.OrderCleared(machine, _order);
                _order = SbdCommand.Clear;
                break;
        }
    }
}
