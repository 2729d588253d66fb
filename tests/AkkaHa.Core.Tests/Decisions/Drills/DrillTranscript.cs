using System.Globalization;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Drills;

/// <summary>Runs the commands of one <see cref="TranscriptFile"/> on a <see cref="Cluster"/>. README.md beside the files lists the commands.</summary>
internal sealed class DrillTranscript
{
    private readonly List<string> _lines = [];
    private Cluster _cluster = new(3);
    private long _conflicts;
    private TimeSpan _commitTakes;
    private ResourceId? _stopsWith;

    /// <summary>Runs one command and returns the manager's decisions.</summary>
    public IEnumerable<string> Run(string[] words)
    {
        _lines.Clear();
        switch (words[0])
        {
            case "cluster":
                Build(words[1..]);
                return [];
            case "drill":
                Begin(words[1..]);
                break;
            case "schedule":
                Give(new ScheduleDrill(new DrillSchedule(Enum.GetValues<DrillKind>().Single(k => DrillTexts.Name(k) == words[1]), Cluster.Node(Number(words[2])), string.Join(' ', words[3..]))));
                break;
            case "stop":
                Give(new StopDrill(string.Join(' ', words[1..])));
                break;
            case "stop-when-moved":
                _stopsWith = Cluster.Vm(Number(words[1]));
                return [];
            case "pass":
                _cluster.Clock += TimeSpan.FromSeconds(Number(words[1]));
                break;
            case "off":
                _cluster.SwitchOff(Number(words[1]));
                break;
            case "on":
                foreach (var task in PowerRequests.Open(_cluster.State))
                    Give(new EndPower(task.Node, task.Request.Index, "it is on"));
                _cluster.PowerOn(Cluster.Node(Number(words[1])));
                break;
            case "lose":
                _cluster.Lose(Number(words[1]));
                break;
            case "left-out":
                _cluster.LeaveOut(Number(words[1]));
                break;
            case "silent":
                _cluster.CutOff(Number(words[1]));
                break;
            case "slow":
                _commitTakes = TimeSpan.FromSeconds(Number(words[1]));
                return [];
            case "crm":
                if (words.Length > 2)
                    _cluster.Lose(Number(words[3]));
                _cluster.Epoch = new Epoch(_cluster.Epoch.Number + 1, Cluster.Node(Number(words[1])), 1);
                break;
            case "restart":
                _cluster.RestartDaemon(Number(words[1]));
                break;
            case "strangers":
                _cluster.Foreign[Cluster.Node(Number(words[1]))] = new ForeignLoad(Number(words[2]), 0, 0);
                break;
            case "storage":
                _cluster.See(Number(words[1]), "nfs", new StorageSight(IsUp: words[2] == "up", HasFailed: words[2] == "failed"));
                break;
            case "problem":
                _cluster.DrillProblem = new DrillProblem(_cluster.State.Drills[^1].Index, string.Join(' ', words[1..]));
                break;
            case "blow":
                return [DrillFault.Due(_cluster.State, _cluster.Seen()).SingleOrDefault() is { } blow ? FormattableString.Invariant($"{blow.Session.Node} is told: {DrillTexts.Name(blow.Kind)} for {blow.Lasts.TotalSeconds:0} s") : "nobody is told anything"];
            case "conflict":
                _conflicts++;
                break;
            case "maintenance":
                Give(new SetMaintenance(Cluster.Node(Number(words[1])), true));
                break;
            case "report":
                return Report(_cluster.State.Drills[^1]);
            default:
                throw new FormatException($"'{words[0]}' is no command of a transcript.");
        }

        Settle();
        return [.. _lines];
    }

    private void Build(string[] words)
    {
        _commitTakes = TimeSpan.Zero;
        _cluster = new Cluster(Number(words[0]), memoryMib: 256) { MigratesLive = true, DecidesAtOnce = true, Decided = Tell };
        _cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        foreach (var (id, on) in words[1..].Select(w => w.Split('@')).Select(w => (w[0], Number(w[1]))))
        {
            var definition = Cluster.Definition(Number(id.Split(':')[1])) with { IsCanary = id.StartsWith("canary:", StringComparison.Ordinal) };
            _cluster.Add(definition.Id.Number, definition, on: on);
        }

        _cluster.Run();
        _lines.Clear();
    }

    private void Begin(string[] words) => Give(new BeginDrill(Enum.GetValues<DrillKind>().Single(k => DrillTexts.Name(k) == words[0]), Cluster.Node(Number(words[1])))
    {
        RisksAll = words.Contains("all"),
        IsForced = words.Contains("force"),
        By = "root@pve1",
    });

    private void Give(LogCommand command)
    {
        var (commands, refusal) = Submissions.IsOperatorCommand(command)
            ? Submissions.Decide(_cluster.State, command, _cluster.Seen(), _cluster.Manager)
            : ([command], null);
        if (refusal is not null)
            _lines.Add($"refused: {refusal}");
        // As in old logs, a power-off drill declares its target lost. PowerOffDrillTests covers the real cut.
        foreach (var given in commands)
            _cluster.Give(given is BeginDrill drill ? drill with { CutsPower = false, UsesWatchdog = false } : given);
    }

    private void Settle()
    {
        _cluster.Run();
        while (!CanaryDuties.ToBeRead(_cluster.State, _cluster.Seen()).IsEmpty && _cluster.State.OpenDrill is { } drill)
        {
            _cluster.Canaries = CanaryDuties.Count(drill, _conflicts, "");
            _cluster.Run();
        }
    }

    private void Tell(LogCommand command)
    {
        _cluster.Clock += _commitTakes;
        switch (command)
        {
            case ConfirmStart start when start.Id == _stopsWith:
                _stopsWith = null;
                _cluster.Give(new StopDrill("enough"));
                break;
            case MoveResource move:
                _lines.Add($"{move.Id} moves to {move.Target}: {move.Why}");
                break;
            case SwitchPower { On: true } power:
                _lines.Add($"{power.Node} is to be switched on: {power.Why}");
                break;
            case BeginDrill begin:
                _lines.Add($"a drill begins by schedule: {DrillTexts.Name(begin.Kind)} of {begin.Node}");
                break;
            case SkipDrill skip:
                _lines.Add($"a drill is left out: {skip.Why}");
                break;
            case PlaceStart start:
                _lines.Add($"{start.Id} is started on {start.Session.Node}");
                break;
            case StepDrill step:
                var phase = _cluster.State.OpenDrill?.Phase == step.Phase ? "" : $" is {step.Phase.ToString().ToLowerInvariant()}";
                _lines.Add($"the drill{phase}{(phase.Length > 0 ? "" : " sees")}: {string.Join("; ", step.Moments.Select(m => m.Text))}".TrimEnd(':', ' '));
                _lines.AddRange(step.Issues.Append(step.Interrupted is { } why ? $"interrupted: {why}" : null).OfType<string>().Select(issue => $"  {issue}"));
                break;
        }
    }

    private static IEnumerable<string> Report(Drill drill)
    {
        string At(DateTimeOffset? at) => at is null ? "-" : FormattableString.Invariant($"{(at - drill.StruckAt)?.TotalSeconds:0} s");
        yield return $"{DrillTexts.Name(drill.Kind)} of {drill.Node} by {drill.By}: {(drill.HasPassed ? "passed" : "failed")}, recovered after {At(drill.RecoveredAt)}, {drill.Conflicts?.ToString(CultureInfo.InvariantCulture) ?? "unknown"} conflicts";
        foreach (var guest in drill.Guests)
            yield return $"{guest.Id} from {guest.From} to {guest.To?.Value ?? "-"} after {At(guest.RunsAt)}";
        foreach (var moment in drill.Timeline)
            yield return $"{At(moment.At)} {moment.Event} {moment.Subject}: {moment.Text}";
        foreach (var issue in drill.Issues.Append(drill.Interrupted).OfType<string>())
            yield return $"issue: {issue}";
    }

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);
}
