using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>The world without random faults, for tests that inject their own.</summary>
internal sealed partial class World
{
    /// <summary>Whether every requested guest runs and none is moving.</summary>
    public bool AllRun => Committed.Resources.Values.All(r => !r.IsWanted || IsSatisfied(r));

    /// <summary>The latest events, for failure messages.</summary>
    public string Tail => string.Join('\n', Committed.Resources.Values.Select(r => $"{r.Id} {r.Actual} on {r.Owner} {r.Reason}").Concat(History.TakeLast(60)));

    public SimNode Node(NodeName name) => Nodes.Single(n => n.Name == name);

    /// <summary>The number of guest processes on a node, running or not.</summary>
    public int On(NodeName name) => Node(name).Copies.Count();

    /// <summary>Submits an operator command that must be accepted.</summary>
    public void Give(LogCommand command)
    {
        Assert.Null(Refusal(command));
        Append(command);
        Commit(int.MaxValue);
    }

    /// <summary>Why an operator's command would be refused.</summary>
    public string? Refusal(LogCommand command) => Submissions.Refusal(Projected, command, Seen(), ManagerSettings.Default);

    public void Calm(int steps)
    {
        for (var step = 0; step < steps; step++)
            Step(faults: false);
    }

    /// <summary>Whether the condition is reached within a bounded time.</summary>
    public bool Until(Func<bool> wanted)
    {
        for (var round = 0; round < 300; round++)
        {
            if (wanted())
                return true;
            Calm(20);
        }

        return wanted();
    }
}
