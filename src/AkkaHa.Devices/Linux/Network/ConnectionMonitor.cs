using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Opens a new connection to each node once a minute. A firewall lets established traffic pass a rule that blocks the
/// port, so without this the rule would show only when a daemon restarts.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="links">Knows which nodes are there.</param>
/// <param name="isBlocked">Tries a connection.</param>
internal sealed class ConnectionMonitor(
    NodeName self, ILinkWitness links, Func<ProbeAddress, CancellationToken, Task<bool>> isBlocked)
{
    // One failure may be a restart of the other's actor system.
    private const int FailuresInARow = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private Dictionary<NodeName, int> _failures = [];

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    public async Task RunAsync(
        Func<IReadOnlyDictionary<NodeName, ProbeAddress>> peers, TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Interval, time, stop).ConfigureAwait(false);
            await PollAsync(peers(), stop).ConfigureAwait(false);
        }
    }

    public async Task PollAsync(IReadOnlyDictionary<NodeName, ProbeAddress> peers, CancellationToken stop)
    {
        Dictionary<NodeName, int> failures = [];
        foreach (var (node, address) in peers)
        {
            if (IsSound(node) && await isBlocked(address, stop).ConfigureAwait(false) && IsSound(node))
                failures[node] = _failures.GetValueOrDefault(node) + 1;
        }

        _failures = failures;
        Problems = [.. failures.Where(each => each.Value >= FailuresInARow).Select(e => Describe(e.Key, peers[e.Key]))];
    }

    private bool IsSound(NodeName node) => links.Answers(node) && !links.IsDegraded(node);

    // The same words from every node, so that the status shows one note.
    private Problem Describe(NodeName node, ProbeAddress address) => new(
        ProblemKinds.PortBlocked, node.Value,
        FormattableString.Invariant($"{node} accepts no new connection on port {address.Port}, so a daemon that ")
        + "restarts cannot rejoin. Have its firewall accept TCP and UDP on that port from the other nodes")
    {
        Node = self,
    };
}
