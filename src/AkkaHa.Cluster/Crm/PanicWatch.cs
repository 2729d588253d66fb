using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Crm;

/// <summary>Reads the BMCs' event logs as <see cref="PanicNotices"/> decides.</summary>
internal sealed class PanicWatch(CrmContext crm, CrmLog log, CrmObserver observer, FenceDevices fencing)
{
    public sealed record Marked(Boot Boot, EventLogMark? Mark) : INoSerializationVerificationNeeded;

    public sealed record Searched(Boot Boot, bool HasPanicked) : INoSerializationVerificationNeeded;

    private readonly Dictionary<NodeName, (Boot Boot, TimeSpan At)> _markedAt = [];
    private readonly Dictionary<NodeName, TimeSpan> _nextSearch = [];

    public void OnTick()
    {
        if (!log.HasAuthority)
            return;
        foreach (var boot in PanicNotices.Marked(log.Committed, observer.Observed).Where(IsMarkDue))
        {
            _markedAt[boot.Node] = (boot, crm.Now);
            ReadersOf(boot.Node).FirstOrDefault()?.MarkAsync()
                .PipeTo(crm.Self, crm.Self, mark => new Marked(boot, mark), _ => new Marked(boot, null));
        }

        foreach (var (boot, mark) in PanicNotices.Suspects(log.Committed, observer.Observed))
        {
            if (crm.Now < _nextSearch.GetValueOrDefault(boot.Node)
                || ReadersOf(boot.Node).FirstOrDefault(each => each.Device == mark.Device) is not { } reader)
                continue;
            _nextSearch[boot.Node] = TimeSpan.MaxValue;
            reader.ShowsPanicAfterAsync(mark)
                .PipeTo(crm.Self, crm.Self, found => new Searched(boot, found), _ => new Searched(boot, false));
        }
    }

    public void OnMarked(Marked read)
    {
        if (log.IsLeading && read.Mark is { } mark
            && PanicNotices.Record(log.Projected, observer.Observed, read.Boot, mark) is { } command)
            log.Offer([command]);
    }

    public void OnSearched(Searched search)
    {
        _nextSearch[search.Boot.Node] = crm.Now + PanicNotices.ReadInterval;
        if (search.HasPanicked)
            observer.Update(PanicNotices.Found(log.Committed, observer.Observed, search.Boot));
    }

    private bool IsMarkDue(Boot boot) => !_markedAt.TryGetValue(boot.Node, out var last)
        || last.Boot != boot || crm.Now - last.At >= PanicNotices.MarkInterval;

    private IEnumerable<EventLogReader> ReadersOf(NodeName node) =>
        from level in fencing.ProvingLevels(node, log.Committed)
        from device in level
        where device is { EventLog: not null, Logins: null or { PauseReason: null } }
        select new EventLogReader(node, device.Name, device.EventLog!);
}
