using AkkaHa.Core.Model.Protection;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Checks;

/// <summary>Runs the checklist for the API. All viewers share one run, and it contacts no fence device.</summary>
internal sealed class DaemonChecklist(Func<NodeSettings> settings, NodeGateway gateway, IToolRunner tools, TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private Task<ChecklistReply>? _last;
    private long _startedAt;

    public Task<ChecklistReply> GetAsync()
    {
        if (_last is null || (_last.IsCompleted && time.GetElapsedTime(_startedAt) > MaxAge))
            (_last, _startedAt) = (RunAsync(), time.GetTimestamp());
        return _last;
    }

    private async Task<ChecklistReply> RunAsync()
    {
        object[] queries = [LastFenceTestRequest.Instance, new ProtectionQuery(), DrillQuery.Instance];
        var replies = await Task.WhenAll(queries.Select(query => gateway.AskAsync(query, MaxAge, CancellationToken.None)))
            .ConfigureAwait(false);
        var fencing = (replies[0] as FenceTestReport)?.Results.Where(result => !result.Works)
            .Select(result => $"fence device {result.Device} of {result.Node}: {result.Detail}").FirstOrDefault();
        var capacity = replies[1] is ProtectionReply { Guests: var guests }
            ? guests.Where(g => g.Target is null && g.Objection?.Reason != Reasons.Disabled)
                .Select(g => $"{g.Id} cannot fail over: {g.Problem}").FirstOrDefault()
            : Checklist.NoAnswer;
        return await new Checklist(settings(), tools, time).RunAsync(fencing, capacity, replies[2] as DrillReply)
            .ConfigureAwait(false);
    }
}
