using System.Collections.Immutable;

namespace AkkaHa.Core.Model.Drills;

/// <summary>Identifies the rehearsal of one guest. <paramref name="Run"/> is the log index of its run.</summary>
internal sealed record RehearsalId(long Run, ResourceId Guest);

internal enum RehearsalRole
{
    /// <summary>Serve a point-in-time view of the guest's disks.</summary>
    Export,

    Copy,
}

/// <summary>A node's part in a rehearsal. The node abandons it unless the CRM keeps repeating it.</summary>
/// <param name="Run">The log index of the run.</param>
/// <param name="Guest">The real guest.</param>
/// <param name="Role">What the node does.</param>
/// <param name="BootTimeout">How long the copy's agent may take to answer.</param>
/// <param name="Disks">What the copy boots from; null to leave it paused.</param>
internal sealed record RehearsalJob(
    long Run, ResourceDefinition Guest, RehearsalRole Role, TimeSpan BootTimeout, DiskExport? Disks = null)
{
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan ExpiresAfter = TimeSpan.FromSeconds(10);

    public RehearsalId Id => new(Run, Guest.Id);
}

/// <summary>A read-only view of a running guest's disks, served as NBD inside mutual TLS.</summary>
/// <param name="Host">The address of the guest's node.</param>
/// <param name="Port">Its port.</param>
/// <param name="Sizes">The bytes of each disk, by export name.</param>
/// <param name="HasAgent">Whether the real guest runs an agent, so that the copy's silence is a failure.</param>
internal sealed record DiskExport(string Host, int Port, ImmutableSortedDictionary<string, long> Sizes, bool HasAgent);

/// <summary>The answer to a job. The outcome is null until the job has ended.</summary>
internal sealed record RehearsalProgress(
    RehearsalId Id, RehearsalRole Role, DiskExport? Disks = null, RehearsalOutcome? Outcome = null);

internal sealed record CancelRehearsalJob(RehearsalId Id);
