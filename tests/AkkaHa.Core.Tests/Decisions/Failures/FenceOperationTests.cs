using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Tests.Decisions.Failures;

/// <summary>How pve1 fences pve2, as <see cref="TranscriptFile"/>s. README.md beside them lists the commands.</summary>
public sealed class FenceOperationTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(ThisFile())!, "transcripts");
    private static readonly NodeName _pve2 = new("pve2");

    private FenceOperation _pursuit = new(new NodeName("pve1"), _pve2, [["bmc2"]], TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private FenceTask _task = new(new FenceAttempt(new Boot(_pve2, new BootId("boot-2")), 20, true), 19);
    private ImmutableSortedSet<int> _refused = [];
    private bool _isHeard;
    private TimeSpan _now = TimeSpan.FromSeconds(100);
    private int _round;

    public static TheoryData<string> Files() => TranscriptFile.In(Folder);

    [Theory]
    [MemberData(nameof(Files))]
    public void A_node_is_fenced_as_the_transcript_says(string file) => TranscriptFile.Check(Path.Combine(Folder, file), Run);

    private IEnumerable<string> Run(string[] words)
    {
        var before = _pursuit;
        switch (words[0])
        {
            case "levels":
                _pursuit = _pursuit with { Levels = [.. words[1..].Select(w => w.Split('+').ToImmutableList())] };
                return [];
            case "others":
                _task = _task with { Observers = Nodes(words, "online"), Lost = Nodes(words, "lost"), Offline = Nodes(words, "offline") };
                return [];
            case "heard":
                _isHeard = words[1] == "yes";
                return [];
            case "refuse":
                _refused = [.. words[1..].Select(w => int.Parse(w, CultureInfo.InvariantCulture) - 1)];
                return [];
            case "wait":
                _now += TimeSpan.FromSeconds(double.Parse(words[1], CultureInfo.InvariantCulture));
                return [];
        }

        var sight = new FenceView(
            _now, _task, [.. before.Levels.Select((_, i) => _refused.Contains(i) ? "its device is not believed" : null)], [.. before.Levels.Select(_ => ImmutableSortedSet<NodeName>.Empty)])
        { IsTargetReachable = _isHeard };
        var level = words.Length > 1 && int.TryParse(words[1], out var number) ? number - 1 : 0;
        (_pursuit, var steps) = words[0] switch
        {
            "proceed" => before.Proceed(sight, TimeSpan.MaxValue),
            "no-authority" => before.Proceed(sight, _now - TimeSpan.FromSeconds(1)),
            "switched" => before.Switched(level, Says(words), sight),
            "read" => before.WasRead(level, new PowerEvidence(_pve2, Says(words)), Nodes(words, "others-off"), sight),
            "answers" => before.Answered(new NodeName(words[1]), _round),
            "call-ends" => before.PollEnded(_round, sight),
            "identified" => before.Identified(level, words[2] == "as-pve2", sight),
            _ => throw new FormatException($"'{words[0]}' is no command of a transcript."),
        };
        return [.. steps.Select(Text)];
    }

    private string Text(FenceStep step)
    {
        if (step is FenceStep.Poll call)
            _round = call.Round;
        return step switch
        {
            FenceStep.Switch s => $"-> switch level {s.Level + 1} off",
            FenceStep.Read r => $"-> read level {string.Join(", ", r.Against.Prepend(r.Level).Select(l => l + 1))}{(r.Others.IsEmpty ? "" : $" and the devices of {string.Join(", ", r.Others)}")}",
            FenceStep.Poll c => c.Nodes.IsEmpty ? "-> listen for pve2" : $"-> call {string.Join(", ", c.Nodes)}",
            FenceStep.Identify i => $"-> ask level {i.Level + 1} whose power it switches",
            FenceStep.Prove p => $"PROVEN by {p.By}",
            FenceStep.Distrust d => $"-> log: {d.Finding.Device} is not believed, since {d.Finding.Why}",
            FenceStep.Report t => $"status: {t.Text}",
            FenceStep.Record r => $"event{(r.IsExhausted ? " (exhausted)" : "")}: {r.Text}",
            _ => throw new InvariantViolation($"{step} is not known"),
        };
    }

    private static ImmutableList<FenceReading> Says(string[] words) =>
        [.. words[2..].Where(w => !w.Contains('=', StringComparison.Ordinal)).Select(w => w == "host" ? HostAnswers.Reading(_pve2, answers: true) : new FenceReading(w == "off", w == "on", $"it says {w}"))];

    private static ImmutableSortedSet<NodeName> Nodes(string[] words, string name) =>
        [.. words.Where(w => w.StartsWith(name + "=", StringComparison.Ordinal)).SelectMany(w => w[(name.Length + 1)..].Split(',')).Select(n => new NodeName(n))];

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
