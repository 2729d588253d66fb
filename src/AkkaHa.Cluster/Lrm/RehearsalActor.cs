using Akka.Actor;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Runs this node's <see cref="RehearsalJob"/> for as long as the CRM repeats it.</summary>
internal sealed class RehearsalActor : TimedActor
{
    private sealed record Exported(RehearsalId Id, DiskExport Disks);

    private sealed record Ended(RehearsalId Id, RehearsalOutcome Outcome);

    private readonly IRehearsalHost _host;
    private CancellationTokenSource? _running;
    private RehearsalProgress? _progress;
    private IActorRef _crm = ActorRefs.Nobody;

    public RehearsalActor(IRehearsalHost host)
    {
        _host = host;
        Receive<RehearsalJob>(OnJob);
        Receive<CancelRehearsalJob>(m => IfCurrent(m.Id, _ => _running?.Cancel()));
        Receive<Exported>(m => IfCurrent(m.Id, progress => Report(progress with { Disks = m.Disks })));
        Receive<Ended>(m => IfCurrent(m.Id, progress => Report(progress with { Outcome = m.Outcome })));
        Receive<ScreenshotRequest>(m => host.ScreenshotAsync(m.Id).PipeTo(
            Sender,
            Self,
            png => new ScreenshotReply(png),
            _ => new CommandRefused($"{m.Node} has no such screenshot of {m.Id.Guest}. Rehearse it with --boot.")));
    }

    private void OnJob(RehearsalJob job)
    {
        _crm = Sender;
        Timers.StartSingleTimer("expiry", new CancelRehearsalJob(job.Id), RehearsalJob.ExpiresAfter);
        if (_progress?.Id != job.Id)
            Begin(job);
        else if (_progress is { Disks: not null } or { Outcome: not null })
            Report(_progress);
    }

    private void Begin(RehearsalJob job)
    {
        _running?.Cancel();
        _running?.Dispose();
        (_running, _progress) = (CancellationTokenSource.CreateLinkedTokenSource(Stopped), new(job.Id, job.Role));
        var self = Self;
        _host.RunAsync(
            job, VmDefinitions.Of(job.Guest), disks => self.Tell(new Exported(job.Id, disks)), _running.Token)
            .PipeTo(self, self, EndedWith, cause => EndedWith(RehearsalOutcome.Skipped(cause.Message)));

        Ended EndedWith(RehearsalOutcome outcome) => new(job.Id, outcome);
    }

    private void IfCurrent(RehearsalId id, Action<RehearsalProgress> act)
    {
        if (_progress?.Id == id)
            act(_progress);
    }

    private void Report(RehearsalProgress progress) => _crm.Tell(_progress = progress);
}
