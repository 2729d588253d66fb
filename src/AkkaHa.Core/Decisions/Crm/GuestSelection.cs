using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>An unmanaged guest, as one node has it. A domain may be defined on several.</summary>
internal sealed record FoundCopy(NodeName Node, FoundGuest Guest)
{
    /// <summary>Whether its platform numbers its guests for the whole cluster. Names are then not unique.</summary>
    public bool IsNumbered => Guest.Definition.Driver is { IsShared: true };

    public string Title => IsNumbered ? $"{Guest.Definition.Id}" : Guest.Name;
}

internal enum ChoiceObstacle { RunsTwice, DefinedTwice, MayRunUnseen, OfItsDriver, LosesWrites }

/// <summary>The copy of a guest that would be added, and what prevents that.</summary>
/// <param name="Copy">The running copy, or else the only one. If that is ambiguous, the first of them.</param>
/// <param name="Others">The guest's other copies.</param>
/// <param name="Obstacle">Null if it can be added.</param>
/// <param name="Why">The obstacle and its remedy, as sentences.</param>
internal sealed record GuestChoice(
    FoundCopy Copy, ImmutableList<FoundCopy> Others, ChoiceObstacle? Obstacle = null, string? Why = null);

/// <summary>
/// Decides which copy of an unmanaged guest is added, and under which id. The command, the page, automatic protection
/// and the switch from ha-manager all use it.
/// </summary>
internal sealed class GuestSelection
{
    private const int FirstNumber = 100;

    private readonly IReadOnlyList<NodeName> _silent;
    private readonly ILookup<string, FoundCopy> _byTitle;
    private readonly ILookup<Guid, FoundCopy> _byUuid;
    private readonly HashSet<int> _taken;

    /// <param name="found">What the nodes have found.</param>
    /// <param name="silent">The nodes that did not answer.</param>
    /// <param name="resources">All resources, including removed ones.</param>
    public GuestSelection(
        IEnumerable<FoundCopy> found, IReadOnlyList<NodeName> silent, IEnumerable<ResourceRecord> resources)
    {
        var known = resources.ToList();
        var managed = known.Where(each => !each.Removed).Select(each => each.Definition).ToLookup(each => each.Uuid);
        Copies = [.. found.Where(copy => !managed[copy.Guest.Definition.Uuid].Any(copy.Guest.IsSameAs))];
        _silent = silent;
        _byTitle = Copies.ToLookup(copy => copy.Title);
        _byUuid = Copies.Where(copy => !copy.IsNumbered && copy.Guest.Definition.Uuid != Guid.Empty)
            .ToLookup(copy => copy.Guest.Definition.Uuid);
        var named = Copies.Where(copy => copy.Guest.HasId).Select(copy => copy.Guest.Definition.Id);
        _taken = [.. known.Select(each => each.Id).Concat(named).Select(id => id.Number)];
    }

    public ImmutableList<FoundCopy> Copies { get; }

    /// <summary>One choice for each guest, in the order of their titles.</summary>
    /// <param name="on">The node whose guests and definitions are meant; null for all.</param>
    /// <param name="acceptsDataLoss">Whether replicated disks are accepted.</param>
    public IEnumerable<GuestChoice> ChooseAll(NodeName? on = null, bool acceptsDataLoss = false) => Copies
        .Where(copy => on is null || copy.Node == on)
        .Select(copy => Choose(copy, on, acceptsDataLoss))
        .DistinctBy(choice => (choice.Copy.Node, choice.Copy.Title, choice.Copy.Guest.Definition.Uuid))
        .OrderBy(choice => choice.Copy.Title, StringComparer.Ordinal);

    /// <summary>Chooses among the copies that have this one's title or UUID.</summary>
    public GuestChoice Choose(FoundCopy any, NodeName? on = null, bool acceptsDataLoss = false)
    {
        ImmutableList<FoundCopy> copies = [.. _byTitle[any.Title].Union(_byUuid[any.Guest.Definition.Uuid])];
        var running = copies.FindAll(copy => !copy.Guest.IsOff);
        var meant = running.IsEmpty ? copies.FindAll(copy => copy.Node == (on ?? copy.Node)) : running;
        var (node, guest) = meant.FirstOrDefault(any);
        var choice = new GuestChoice(new(node, guest), copies.Remove(new(node, guest)));
        GuestChoice Refused(ChoiceObstacle obstacle, string why) => choice with { Obstacle = obstacle, Why = why };

        if (running.Count > 1)
        {
            return Refused(
                ChoiceObstacle.RunsTwice, $"It runs more than once: on {Nodes(running)}. Shut all but one down first.");
        }

        if (meant.Count != 1)
        {
            return Refused(
                ChoiceObstacle.DefinedTwice,
                $"It is defined on {Nodes(copies)}. Name the definition to keep with --on NODE.");
        }

        if (!any.IsNumbered && guest.IsOff && _silent.Count > 0 && on is null)
        {
            return Refused(
                ChoiceObstacle.MayRunUnseen,
                $"{string.Join(", ", _silent)} did not answer, and may run it or have a newer definition. "
                + $"If you are sure that neither is the case, add it with --on {node}.");
        }

        return guest.Obstacle is { } own ? Refused(ChoiceObstacle.OfItsDriver, own)
            : guest.Definition.Driver is { AcceptsDataLoss: true } && !acceptsDataLoss
                ? Refused(
                    ChoiceObstacle.LosesWrites,
                    "Its disks are replicated, so a failover loses the writes since the last replication. "
                    + $"To accept that, use --replicated, as in: akkaha add {any.Title} --replicated")
            : choice;
    }

    /// <summary>The command that adds a copy in its present state, under its own id or a free one.</summary>
    /// <param name="copy">The chosen copy.</param>
    /// <param name="id">The id to give it, where its platform has none.</param>
    public AddResource Addition(FoundCopy copy, ResourceId? id = null)
    {
        var guest = copy.Guest;
        var assigned = (copy.IsNumbered ? null : id) ?? (guest.HasId ? guest.Definition.Id : TakeFreeId([]));
        var state = guest.IsOff ? RequestedState.Stopped : RequestedState.Started;
        return new AddResource(guest.Definition with { Id = assigned }, state) { Node = copy.Node };
    }

    /// <summary>Takes the lowest id whose number is free.</summary>
    /// <param name="takenSince">Ids that others have taken meanwhile.</param>
    public ResourceId TakeFreeId(IEnumerable<ResourceId> takenSince)
    {
        _taken.UnionWith(takenSince.Select(id => id.Number));
        return ResourceId.Vm(Enumerable.Range(FirstNumber, _taken.Count + 1).First(_taken.Add));
    }

    private static string Nodes(IEnumerable<FoundCopy> copies) =>
        string.Join(" and ", copies.Select(copy => copy.Node));
}
