using System.Globalization;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Core.Tests.Node;

/// <summary>Runs the commands of one <see cref="TranscriptFile"/> on a <see cref="LocalManager"/>. README.md beside the files lists the commands.</summary>
public sealed class LocalTranscript
{
    private static readonly Session _session = new(new Boot(new NodeName("pve1"), new BootId("boot-1")), 1);

    private readonly Dictionary<ResourceId, LocalEffect.Search> _searches = [];
    private LocalManager _manager = new(_session);

    /// <summary>Runs one command and returns the manager's effects.</summary>
    public IEnumerable<string> Run(string[] words)
    {
        var step = Step(words);
        _manager = step.Next;
        var lines = step.Effects.Select(Text).ToList();
        foreach (var search in step.Effects.OfType<LocalEffect.Search>())
            _searches[search.Wanted.Id] = search;
        if (step.Effects.Contains(new LocalEffect.Scan()))
            _manager = _manager.ScanStarted();
        return lines;
    }

    private LocalStep Step(string[] words) => words[0] switch
    {
        "begin" => _manager.Begin([.. words[1..].Select(w => new Survivor(Guest(w), MigrationStage.None))]),
        "order" => _manager.Take(Order(words[1], Id(words[2]), Token(words[3])) with { Epoch = Epoch(Option(words, "epoch") ?? "1") }),
        "old-order" => _manager.Take(Order(words[1], Id(words[2]), Token(words[3])) with { Session = _session with { StartedAtNanos = 0 } }),
        "lease" => _manager.OnLeaseRound(Id(words[1]), Token(words[2]), Epoch(Option(words, "promised") ?? "1"), Option(words, "problem")),
        "guest" => _manager.Change(new GuestReport(Id(words[1]), default, Enum.Parse<GuestState>(words[2]), Token(words[3]))),
        "exit" => _manager.OnExit(new GuestExit($"vm-{words[1]}", default, Number(words[2]), GuestExitReason.Crashed, "it crashed")),
        "ask" => _manager.Answer(Number(words[1])),
        "look" => _manager.Scan(isUnasked: true),
        "see" => _manager.Scanned([.. words[1..].Select(Guest)]),
        "see-nothing-for" => _manager.ScanFailed(string.Join(' ', words[1..])),
        "search" => _manager.Search(new GuestSearch(_session, [.. Option(words, "placed")?.Split(',').Select(Vm) ?? []], [.. Option(words, "unwatched")?.Split(',').Select(Vm) ?? []], Number(words[1]))),
        "found" => _manager.Searched(_searches[Guest(words[1]).Id!.Value], Guest(words[1])),
        "absent" => _manager.Searched(_searches[Id(words[1])], null),
        "unclear" => _manager.SearchFailed(_searches[Id(words[1])], string.Join(' ', words[2..])),
        _ => throw new FormatException($"'{words[0]}' is no command of a transcript."),
    };

    private string Text(LocalEffect effect) => effect switch
    {
        LocalEffect.Report => $"reports as of {_manager.AsOf}: {(_manager.Guests.IsEmpty ? "nothing" : string.Join(", ", _manager.Guests.Values.Select(Text)))}",
        LocalEffect.AskForLease ask => $"asks for a lease to {Text(ask.Order)}",
        LocalEffect.Scan look => look.IsSoon ? "looks again soon" : "looks at what runs",
        LocalEffect.Search search => $"searches for {search.Wanted.Id}{(search.IsPlaced ? ", and ends what may be left of it" : "")}",
        LocalEffect.WriteLog say => $"{(say.IsWarning ? "warns" : "says")}: {say.Text}",
        LocalEffect.CarryOut order => $"{order.Id}: {Text(order.Order)}",
        LocalEffect.Found found => $"{found.Id}: it stands as {found.State}{(found.Process is { } process ? $" in process {process}" : "")}",
        LocalEffect.Halted still => $"{still.Id}: settle what stands still in process {still.Guest.ProcessId}",
        LocalEffect.LeftOver left => $"{left.Id}: end what a start has left",
        LocalEffect.Exited ended => $"{ended.Id}: process {ended.Exit.ProcessId} has ended",
        _ => throw new InvariantViolation($"{effect} is not known"),
    };

    internal static string Text(Order order) => $"{order.GetType().Name.ToLowerInvariant()} @{order.Token.Index}";

    internal static string Text(GuestReport guest) =>
        $"{guest.Id} {guest.State}{(guest.IsStill ? $" ({guest.Standstill})" : "")}{(guest.KnowsNoCopy ? " (no copy known)" : "")} @{guest.Token.Index}{(guest.SearchedAsOf < 0 ? "" : $" searched {guest.SearchedAsOf}")}{(guest.Reason is null ? "" : $" \"{guest.Reason}\"")}";

    internal static Order Order(string kind, ResourceId id, Token token) => kind switch
    {
        "start" => new Order.Start(_session, Vm(id.Number.ToString(CultureInfo.InvariantCulture)), token),
        "confirm" => new Order.Start(_session, Vm(id.Number.ToString(CultureInfo.InvariantCulture)), token) { IsConfirmation = true },
        "stop" => new Order.Stop(_session, id, token),
        "kill" => new Order.Stop(_session, id, token) { Within = TimeSpan.Zero },
        "receive" => new Order.Receive(_session, Vm(id.Number.ToString(CultureInfo.InvariantCulture)), token),
        "send" => new Order.Send(_session, id, token, "tcp:pve2:1"),
        "complete" => new Order.Complete(_session, id, token),
        "continue" => new Order.Continue(_session, Vm(id.Number.ToString(CultureInfo.InvariantCulture)), token),
        "resume" => new Order.Resume(_session, id, token),
        "attest" => new Order.Attest(_session, id, token),
        _ => throw new FormatException($"'{kind}' is no order of a transcript."),
    };

    // For example 100:Running:77, with :HA if HA started it. An unmanaged instance has a name instead of the number.
    private static RunningGuest Guest(string word)
    {
        var parts = word.Split(':');
        return new RunningGuest($"{(char.IsDigit(parts[0][0]) ? "vm-" : "")}{parts[0]}", default, Number(parts[2]), Enum.Parse<RunState>(parts[1])) { Token = parts.Length > 3 ? Token("1") : null };
    }

    private static ResourceDefinition Vm(string number) => new(Id(number), default, "", 64, 1, []);

    private static ResourceId Id(string number) => ResourceId.Vm(Number(number));

    internal static Token Token(string index) => new(Epoch("1"), Number(index));

    private static Epoch Epoch(string number) => new(Number(number), new NodeName("pve1"), 1);

    internal static string? Option(string[] words, string name) => words.FirstOrDefault(w => w.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];

    internal static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);
}
