using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Tests.Node;

/// <summary>Runs the commands of one <see cref="TranscriptFile"/> on the <see cref="GuestDriver"/> of vm:100. README.md beside the files lists the commands.</summary>
public sealed class GuestTranscript
{
    private static readonly ResourceId _id = ResourceId.Vm(100);

    private GuestDriver _guest = new(_id, new NodeName("pve1")) { AuthorityTtl = TimeSpan.FromSeconds(2), Receives = true, Migrates = true, Resets = true, ChecksHealth = true };
    private GuestEffect.Work? _work;
    private TimeSpan _now;

    /// <summary>Runs one command and returns the driver's effects.</summary>
    public IEnumerable<string> Run(string[] words)
    {
        var step = Step(words);
        _guest = step.Next;
        _work = step.Effects.OfType<GuestEffect.Work>().SingleOrDefault() ?? _work;
        return step.Effects.Select(Text);
    }

    private GuestStep Step(string[] words) => words[0] switch
    {
        "order" => _guest.Take(LocalTranscript.Order(words[1], _id, LocalTranscript.Token(words[2]))),
        "answer" => Answer(words),
        "exit" => _guest.OnExit(new GuestExit("vm-100", default, LocalTranscript.Number(words[1]), Enum.Parse<GuestExitReason>(words[2]), $"it ended: {words[2]}")),
        "found" => _guest.Find(new LocalEffect.Found(_id, default, LocalTranscript.Number(words[2]), Enum.Parse<GuestState>(words[1]))),
        "still" => _guest.OnHalted(new RunningGuest("vm-100", default, LocalTranscript.Number(words[1]), words[2] == "Unsaid" ? RunState.Paused : RunState.Stopped) { Standstill = Enum.Parse<Standstill>(words[2]) }),
        "left-over" => _guest.KillLeftOver(),
        "copied" => _guest.Progress(new MigrationProgress(0, 100 - LocalTranscript.Number(words[1]), 100)),
        "check" => _guest.SetHealthCheck(new HealthCheck(HealthKind.GuestAgent, "")),
        "disarmed" => new(_guest with { IsDisarmed = true }, []),
        "ready" => _guest.Ready(LocalTranscript.Number(words[1])),
        "hangs" => _guest.Hang(LocalTranscript.Number(words[1]), words[2] == "again", "it does not answer"),
        _ => throw new FormatException($"'{words[0]}' is no command of a transcript."),
    };

    private GuestStep Answer(string[] words)
    {
        _now += TimeSpan.FromSeconds(LocalTranscript.Number(LocalTranscript.Option(words, "after") ?? "0"));
        if (words[1] == "broken")
            return _guest.Answer(new IOException(string.Join(' ', words[2..])), _now);
        var guest = LocalTranscript.Option(words, "process") is { } process ? new RunningGuest("vm-100", default, LocalTranscript.Number(process), Enum.Parse<RunState>(LocalTranscript.Option(words, "state") ?? "Running")) : null;
        var holder = new OwnershipRecord(Token.None, default, default) { Guest = ResourceId.Vm(101) };
        return _guest.Answer(_work switch
        {
            GuestEffect.Start or GuestEffect.Continue => new StartOutcome(Enum.Parse<StartVerdict>(words[1]), $"start: {words[1]}", guest) { HeldBy = words[^1] == "held" ? holder : null },
            GuestEffect.ShutDown or GuestEffect.Kill => new StopOutcome(Enum.Parse<StopVerdict>(words[1]), $"end: {words[1]}") { WasLeaving = words is [_, _, "leaving"] },
            GuestEffect.Prepare => new IncomingOutcome(new StartOutcome(Enum.Parse<StartVerdict>(words[1]), $"copy: {words[1]}", guest), LocalTranscript.Option(words, "address")),
            GuestEffect.QueryState => words[1] == "none" ? null : new RunningGuest("vm-100", default, 70, Enum.Parse<RunState>(words[1])),
            GuestEffect.AskAbout => words[1] == "nobody-says" ? null : words[1] == "may-run",
            GuestEffect.Reset => words[1] == "done" ? null : words[1],
            GuestEffect.Wait => null,
            _ => new MigrationOutcome(Enum.Parse<MigrationStage>(words[1]), $"migration: {words[1]}"),
        }, _now);
    }

    private static string Text(GuestEffect effect) => effect switch
    {
        GuestEffect.Report { Guest: var guest } => $"tells: {LocalTranscript.Text(guest)}{(guest.Cause == FailureCause.Guest ? "" : $" cause {guest.Cause}")}"
            + $"{(guest.IsStartingUp ? " starting up" : "")}{(guest.Address is { } address ? $" at {address}" : "")}{(guest.SentPercent is { } sent ? $" {sent} %" : "")}",
        GuestEffect.Killed killed => $"records: {killed.Text}",
        GuestEffect.NotSent failure => $"records: {failure.Reason}",
        GuestEffect.Warn warn => $"warns: {warn.Text}",
        GuestEffect.MonitorHealth look => look.Guest is var (process, _) ? $"looks after process {process}" : "looks after nothing",
        GuestEffect.AskAbout ask => $"-> ask whether {ask.Holder.Guest} may still run with the disk",
        GuestEffect.Forget forget => $"forgets that {forget.Holder.Guest} has the disk",
        GuestEffect.Wait wait => FormattableString.Invariant($"-> wait {wait.Pause.TotalSeconds} s"),
        _ => $"-> {effect.GetType().Name}",
    };
}
