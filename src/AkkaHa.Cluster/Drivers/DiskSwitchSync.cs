using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps the hardware records of this node's guests on the images that those guests write.</summary>
internal sealed class DiskSwitchSync(DriverContext node, string driver, ILiveDisks disks)
{
    private static readonly TimeSpan _commitTimeout = TimeSpan.FromSeconds(10);

    private readonly CommittedGuests _committed = new(node, includesAll: true);
    private Task _step = Task.CompletedTask;

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    /// <summary>This node's guests that have a hardware record.</summary>
    public IEnumerable<ResourceRecord> Guests => _committed.All.Where(IsRecordedHere);

    /// <summary>Starts a step, unless the last one is still under way.</summary>
    public void Step(CancellationToken stop)
    {
        if (_step.IsCompleted)
            _step = RunAsync(stop);
    }

    private async Task RunAsync(CancellationToken stop)
    {
        List<Problem> problems = [];
        var isFresh = disks.HasRecordedGuests && await _committed.RefreshAsync(stop).ConfigureAwait(false);
        foreach (var guest in Guests)
        {
            foreach (var change in disks.SwitchesOf(guest.Running))
            {
                var failure = isFresh ? await CommitAsync(guest, change, stop).ConfigureAwait(false) : "no CRM answers";
                var text = $"{guest.Id} on {node.Self} writes {change.To} now, which is not recorded yet: {failure}";
                if (failure is not null)
                    problems.Add(new(ProblemKinds.NoFailover, $"{guest.Id}", text) { Node = node.Self });
            }
        }

        Problems = problems;
    }

    private bool IsRecordedHere(ResourceRecord guest) =>
        guest is { Removed: false, Definition.Driver: not { IsFollowed: true } } && guest.Owner?.Node == node.Self;

    private async Task<string?> CommitAsync(ResourceRecord guest, DiskSwitch change, CancellationToken stop)
    {
        var image = guest.Running with { Disks = [new DiskDefinition("", change.To)] };
        var storage = FoundGuests.Assess(new FoundGuest(image.Name, image), node.Storages).Definition.Disks[0].Storage;
        var note = new NoteDisks(guest.Id, node.Time.GetUtcNow()) { Switch = change with { Storage = storage } };
        try
        {
            var submit = new Submit(note) { By = $"{driver}@{node.Self}", SkipsAdmission = true };
            return (await node.Ask(submit, _commitTimeout, stop).ConfigureAwait(false) as CommandRefused)?.Reason;
        }
        catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
        {
            return e.Message;
        }
    }
}
