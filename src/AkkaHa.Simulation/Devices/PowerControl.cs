using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The current condition of a power device.</summary>
internal enum ControlHealth
{
    Healthy,

    /// <summary>It takes many seconds.</summary>
    Slow,

    Dead,

    /// <summary>
    /// It accepts the order but does not answer before the deadline. It still switches the power later.
    /// </summary>
    Late,

    /// <summary>It reports success without switching, so the state reads back unchanged.</summary>
    Lying,

    /// <summary>It has just restarted, and reads off regardless of the machine's power.</summary>
    Starting,
}

/// <summary>
/// A BMC or a PDU outlet. It has its own network, and runs on <paramref name="loop"/>, so it does not stop with the
/// machine.
/// </summary>
internal sealed class PowerControl(Machine machine, Coroutines loop, string name, Func<PowerState> read, Action<PowerState> setPower)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(300);

    public string Name => name;

    public Machine Machine => machine;

    public ControlHealth Health { get; set; }

    /// <summary>Whether it answers when the machine's mains are cut.</summary>
    public bool HasOwnPower { get; set; } = true;

    /// <summary>How long every call takes; null for a random time.</summary>
    public TimeSpan? CallTime { get; set; }

    private bool Answers => Health != ControlHealth.Dead && (HasOwnPower || !machine.MainsCut);

    public Task<PowerReading> Status(Machine user) => loop.Run(async () =>
    {
        var isReached = Answers && !user.IsFencePathCut;
        await loop.Delay(isReached ? AnswerTime() : CallTimeout);
        return isReached && Health != ControlHealth.Late
            ? Reading(Health == ControlHealth.Starting ? PowerState.Off : read())
            : PowerReading.Unknown($"{name} does not answer");
    });

    public Task<SystemUuid?> Identify(Machine user, SystemUuid uuid) => loop.Run(async () =>
    {
        var isReached = Answers && !user.IsFencePathCut;
        await loop.Delay(isReached ? AnswerTime() : CallTimeout);
        return isReached ? uuid : null;
    });

    public Task<T> Ask<T>(Machine user, Func<T> answer) => loop.Run(async () =>
    {
        var isReached = Answers && !user.IsFencePathCut;
        await loop.Delay(isReached ? AnswerTime() : CallTimeout);
        return isReached ? answer() : throw new IOException($"{name} does not answer");
    });

    public Task<FenceOutcome> Switch(Machine user, PowerState wanted, CancellationToken stop) => loop.Run(async () =>
    {
        var isReached = Answers && !user.IsFencePathCut;
        var began = machine.World.Elapsed;
        FenceOutcome Ended(FenceVerdict verdict, string detail) =>
            new(wanted, verdict, verdict == FenceVerdict.Verified && wanted == PowerState.Off, detail, machine.World.Elapsed - began);
        await loop.Delay(isReached ? machine.World.Settings.FenceTime ?? AnswerTime() : CallTimeout);
        stop.ThrowIfCancellationRequested();
        if (!isReached)
            return Ended(FenceVerdict.Failed, $"{name} does not answer");
        if (Health == ControlHealth.Late)
        {
            loop.After(machine.World.Chance.Span(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(40)), () => setPower(wanted));
            await loop.Delay(Deadline);
            return Ended(FenceVerdict.Failed, $"{name} did not answer in time");
        }

        if (Health != ControlHealth.Lying)
            setPower(wanted);
        for (var end = machine.World.Elapsed + Deadline; machine.World.Elapsed < end;)
        {
            await loop.Delay(CallTime ?? Poll);
            stop.ThrowIfCancellationRequested();
            if (Answers && Health != ControlHealth.Late && read() == wanted)
                return Ended(FenceVerdict.Verified, $"{name} is read back as {wanted}");
        }

        return Ended(FenceVerdict.Failed, $"{name} was told to switch {wanted}, but that was not read back");
    });

    private PowerReading Reading(PowerState state) => new(state, $"{name} reads {state}");

    private TimeSpan AnswerTime() => CallTime ?? RandomTime();

    private TimeSpan RandomTime() => Health == ControlHealth.Slow
        ? machine.World.Chance.Span(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(15))
        : machine.World.Chance.Span(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(700));
}
