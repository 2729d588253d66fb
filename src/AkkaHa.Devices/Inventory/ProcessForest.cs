using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>Some processes with all their descendants.</summary>
internal sealed class ProcessForest
{
    private readonly IReadOnlyList<ProcessStat> _all;
    private readonly Dictionary<int, ProcessStat> _members;

    public ProcessForest(IReadOnlyList<HostProcess> roots)
    {
        _all = roots.Count > 0 ? ProcessStat.ReadAll() : [];
        _members = roots.SelectMany(root => ProcessTree.Of(root.Id, _all))
            .DistinctBy(member => member.Id).ToDictionary(member => member.Id);
    }

    public IEnumerable<HostProcess> Members => _members.Values.Select(stat => new HostProcess(stat));

    /// <summary>
    /// The server that a member runs in, which is its nearest ancestor that listens on a socket, and the member's
    /// branch below that server. Empty if it runs in none.
    /// </summary>
    public IEnumerable<int> ServerAndBranchOf(ProcessStat member) =>
        !_members.TryGetValue(member.ParentId, out var parent) ? []
        : ProcessSockets.Listens(parent.Id) ? ProcessTree.Of(member.Id, _all).Select(stat => stat.Id).Append(parent.Id)
        : ServerAndBranchOf(parent);
}
