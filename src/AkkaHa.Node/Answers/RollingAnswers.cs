using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Rolling maintenance between the API's records and the cluster's.</summary>
internal static class RollingAnswers
{
    public static BeginRolling ToCommand(NewRollingMaintenance request)
    {
        var nodes = request.Nodes.Select(name => new NodeName(name ?? ""));
        var command = new BeginRolling([.. nodes], request.Command ?? "", request.Reboot);
        return command with
        {
            AllowsDowntime = request.AllowDowntime,
            Timeout = Time.FromApi(request.TimeoutSeconds, "timeoutSeconds") ?? command.Timeout,
        };
    }

    public static RollingMaintenance Of(RollingReply reply)
    {
        if (reply.Run is not { } run)
            return new("none", null, [], "");
        var nodes = run.Request.Nodes.Select((node, position) => new RollingNode(
            node.Value, position < run.Done ? "done" : position > run.Done ? "pending" : run.Phase.Word()));
        var state = run.IsActive ? "running" : run.Problem is null ? "finished" : "stopped";
        var detail = run.Problem ?? (reply.WaitsFor.Length > 0 ? $"waiting for {reply.WaitsFor}" : "");
        return new(state, run.Request.At, [.. nodes], detail);
    }
}
