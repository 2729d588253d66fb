using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>
/// Resolves the boots that may run an unwatched resource. Once all that can answer have done so, those that do not run
/// it are released together, and a boot that alone runs it adopts it.
/// </summary>
internal static class Unheard
{
    public static LogCommand? Decide(ResourceRecord resource, NodeViews nodes)
    {
        if (nodes.AnswersOf(resource.Unheard) is not { } answers || resource.Evidence.IsOutdated(answers.AsOf)
            || !answers.Nodes.All(node => GuestSearch.IsAnswered(resource, node.Report!)))
            return null;

        var alive = nodes.Alive(resource.Id);
        var with = alive.LastOrDefault(answers.Nodes.Contains);
        var without = with is null && !resource.IsElsewhere
            ? answers.Sessions
            : [.. answers.Nodes.Where(n => !alive.Contains(n)).Select(n => n.Report!.Session)];
        if (!without.IsEmpty)
        {
            // Other boots were released while a copy was still alive here, so it may since have migrated to one.
            var isLast = resource.Owner is null && without.Length == resource.MayRun.Count;
            return new ReleaseUnheard(resource.Id, without, resource.UnheardSince)
            {
                MayLiveOn = isLast && !nodes.CoversAllTargets(resource),
            };
        }

        // An incoming migration must finish first.
        return with?.Report!.Of(resource.Id) is { State: not GuestState.Incoming }
            && resource is { Removed: false, IsAdoptable: true } && resource.MayStartOn(with.Node.Admitted!.Value)
            ? nodes.Adoption(resource, with.Node.Session!.Value, with.Report!.Of(resource.Id)!)
            : null;
    }
}
