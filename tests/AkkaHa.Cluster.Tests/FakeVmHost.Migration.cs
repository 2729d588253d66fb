using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Tests;

/// <summary>Migrations without processes: the test controls the hypervisor's replies.</summary>
internal partial class FakeVmHost : IMigrationHost, ILiveMigration
{
    public const string Address = "tcp:127.0.0.1:49152";

    /// <summary>The task that a copy awaits. It is complete unless the test replaces it.</summary>
    public TaskCompletionSource CopyGate { get; set; } = Ended();

    /// <summary>The progress that a copy reports before it waits.</summary>
    public Queue<MigrationProgress> Progress { get; } = new();

    /// <summary>The stage of the outgoing migration.</summary>
    public MigrationStage Stage { get; set; } = MigrationStage.None;

    /// <summary>The results of the copy and of the hand-over.</summary>
    public Queue<MigrationStage> Next { get; } = new();

    public ILiveMigration Migration => this;

    public Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        Calls.Enqueue($"receive {definition.Id}");
        if (Refuse?.Invoke(definition) is { } refused)
            return Task.FromResult(new IncomingOutcome(refused));
        var guest = new RunningGuest(definition.GuestName, definition.Uuid, ++NewestProcess, RunState.Incoming);
        _guests[definition.Id] = guest;
        return Task.FromResult(new IncomingOutcome(new StartOutcome(StartVerdict.Started, "it waits", guest), Address));
    }

    public Task<StartOutcome> ContinueIncomingAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        var id = definition.Id;
        Calls.Enqueue($"continue {id}");
        var guest = _guests[id] with { State = RunState.Running };
        _guests[id] = guest;
        return Task.FromResult(new StartOutcome(StartVerdict.Started, "it runs", guest));
    }

    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default)
    {
        Calls.Enqueue($"send {id} to {address}");
        while (Progress.TryDequeue(out var progress))
            onProgress(progress);
        await CopyGate.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return To(Next.Dequeue());
    }

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        Calls.Enqueue($"complete {id}");
        return Task.FromResult(To(Next.Dequeue()));
    }

    /// <summary>Whether a hand-over in progress wins the race against an abort.</summary>
    public bool CancelsTooLate { get; set; }

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        Calls.Enqueue($"cancel {id}");
        return Task.FromResult(To(CancelsTooLate ? MigrationStage.Completed : MigrationStage.Failed));
    }

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) => Task.FromResult(To(Stage));

    /// <summary>The incoming migration is complete.</summary>
    public void Arrive(ResourceId id) => _guests[id] = _guests[id] with { State = RunState.Arrived };

    private MigrationOutcome To(MigrationStage stage) => new(Stage = stage, $"the migration is {stage}");
}
