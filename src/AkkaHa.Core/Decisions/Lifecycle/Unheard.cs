using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>
/// What becomes of the boots that may run a resource which HA did not watch: those that answer afresh that they do not run it are
/// released together, once all that can answer have; one that runs it alone keeps it. Of a guest that lives on somewhere, a node that does not find
/// every copy cannot say that it is not there: it is released by a proof, by an answer of its next version, or by an operator who clears the resource.
/// </summary>
internal static class Unheard
{
    public static LogCommand? Decide(ResourceRecord resource, NodeSights nodes)
    {
        if (nodes.AnswersOf(resource.Unheard) is not { } answers || answers.AsOf < resource.UnheardSince)
            return null;
        foreach (var node in answers.Nodes)
        {
            if (!GuestSearch.IsAnswered(resource, node.Report!))
                return null;
        }

        var alive = nodes.Alive(resource.Id);
        var with = alive.LastOrDefault(answers.Nodes.Contains);
        var without = with is null && !resource.IsElsewhere
            ? answers.Sessions
            : [.. answers.Nodes.Where(n => !alive.Contains(n) && (!resource.IsElsewhere || WouldSee(n.Report!))).Select(n => n.Report!.Session)];
        if (!without.IsEmpty)
        {
            // Others were released earlier, while a copy was alive here: their answers are older than its end, and it may live on with one of them.
            var isLast = resource.Owner is null && without.Length == resource.MayRun.Count;
            return new ReleaseUnheard(resource.Id, without, resource.UnheardSince) { MayLiveOn = isLast && !nodes.AreAllTakingIn(resource) };
        }

        // One that is still arriving is waited for.
        return with?.Report!.Of(resource.Id) is { State: not GuestState.Incoming } && resource is { Removed: false, IsAdoptable: true } && resource.MayStartOn(with.Node.Admitted!.Value)
            ? nodes.Adoption(resource, with.Node.Session!.Value, with.Report!.Of(resource.Id)!)
            : null;
    }

    /// <summary>An earlier version finds what HA's own migrations leave on a node, and where there are none, nothing that came from elsewhere.</summary>
    private static bool WouldSee(NodeReport report) => report.FindsCopies || report.MigratesLive;
}
