using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using static AkkaHa.Core.State.Resources.ResourceTransitions;

namespace AkkaHa.Core.State.Resources;

/// <summary>Records that a guest's definition names the disks that it writes.</summary>
/// <param name="Id">The guest.</param>
/// <param name="At">
/// The CRM's wall clock, or the time of the newest overlay that its node has ruled out; the default for neither.
/// </param>
internal sealed record NoteDisks(ResourceId Id, DateTimeOffset At) : LogCommand
{
    /// <summary>What its hardware record needs for that; null if nothing.</summary>
    public DiskSwitch? Switch { get; init; }

    /// <inheritdoc cref="ResourceRecord.BackupFiles" />
    public ImmutableList<string> BackupFiles { get; init; } = [];

    internal Applied Apply(ClusterState state, LogEntry entry) => Change(state, Id, guest =>
    {
        if (Switch is null)
        {
            var seenAt = At == default ? guest.DisksSeenAt : At;
            return state.With(guest with { DisksSeenAt = seenAt, BackupFiles = BackupFiles });
        }

        var isRunningWithIt = guest is { Owner: not null, Definition.Driver: not { IsFollowed: true } }
            && guest.Running.Disks.Exists(disk => disk.Path == Switch.From);
        if (!isRunningWithIt)
            return new Applied(state, $"{Id}: it does not run with the disk {Switch.From}.");
        var definition = Switch.ApplyTo(guest.Definition);
        var started = guest.StartedAs is { } before ? Switch.ApplyTo(before) : null;
        return state.With(guest with
        {
            Definition = definition,
            StartedAs = started?.HasHardwareOf(definition) == false ? started : null,
            DisksSeenAt = At,
            ChangedIndex = entry.Index,
        });
    });
}
