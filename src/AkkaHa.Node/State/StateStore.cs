using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.State;

/// <summary>The content of a journal or backup.</summary>
/// <param name="Replica">The replica, as the next start would recover it.</param>
/// <param name="State">The committed state.</param>
internal sealed record StateContent(Replica Replica, ClusterState State)
{
    /// <summary>A human-readable summary.</summary>
    public string Describe() => string.Create(CultureInfo.InvariantCulture, $"""
        replica {Replica.Id}, started {Replica.StartCounter} times, promised {Replica.PromisedEpoch}
        cluster {State.ClusterId}, {Replica.Configuration?.Describe() ?? "no voters"}
        entries {Replica.Log.FirstIndex} to {Replica.Log.LastIndex}, committed up to {Replica.CommitIndex}
        {State.Describe()}
        """);
}

/// <summary>Backs up, verifies and restores a node's SQLite journal. A backup works while it is in use.</summary>
internal static class StateStore
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The journal in a data directory.</summary>
    public static string JournalIn(string dataDirectory) => Path.Combine(dataDirectory, "journal.db");

    /// <summary>Copies the journal of a node, running or not, and checks the copy.</summary>
    /// <exception cref="StateException">There is no journal, the file exists, or the copy is damaged.</exception>
    public static Task<StateContent> BackUp(string dataDirectory, string file, NodeName node) =>
        BackUp(dataDirectory, file, node, []);

    internal static async Task<StateContent> BackUp(
        string dataDirectory, string file, NodeName node, IReadOnlyList<AttachedFile> attachments)
    {
        RequireIntact(JournalIn(dataDirectory));
        StateFile.CopyToNew(JournalIn(dataDirectory), file);
        StateContent content;
        try
        {
            if (attachments.Count > 0)
                BackupAttachments.Write(file, attachments);
            content = await Verify(file, node).ConfigureAwait(false);
        }
        catch (StateException)
        {
            File.Delete(file);
            throw;
        }

        try
        {
            await File.WriteAllTextAsync(BackupMarkIn(dataDirectory), Path.GetFullPath(file) + "\n").ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The backup is still valid without the marker.
        }

        return content;
    }

    /// <summary>The time of this node's last verified backup; null if there was none.</summary>
    public static DateTimeOffset? LastBackup(string dataDirectory) =>
        File.Exists(BackupMarkIn(dataDirectory))
            ? new DateTimeOffset(File.GetLastWriteTimeUtc(BackupMarkIn(dataDirectory)))
            : null;

    private static string BackupMarkIn(string dataDirectory) => Path.Combine(dataDirectory, "last-backup");

    /// <summary>Replays a whole journal, as a node's start would. The journal may be in use.</summary>
    /// <exception cref="StateException">The file is damaged or is not a state log.</exception>
    public static Task<StateContent> Verify(string file, NodeName node) => StateFile.ReadCopyAsync(file, copy =>
    {
        RequireIntact(file);
        BackupAttachments.Take(copy);
        return Read(copy, file, node, _ => []);
    });

    /// <summary>Replaces a stopped node's journal with a backup, and keeps the old journal beside it.</summary>
    /// <remarks>The node gets no vote if others could have newer entries: see <see cref="Restoration"/>.</remarks>
    /// <returns>The restored content, and the path of the old journal if there was one.</returns>
    /// <exception cref="StateException">The backup is damaged or is not a state log.</exception>
    public static async Task<(StateContent Content, string? Kept)> Restore(
        string file, string dataDirectory, NodeName node, DateTimeOffset now, bool mayOthersVote = true, bool disarms = false)
    {
        using var daemonLock = DaemonLock.Take(dataDirectory);
        var journal = JournalIn(dataDirectory);
        var before = await ReadIfIntact(journal, node).ConfigureAwait(false);
        return await StateFile.ReadCopyAsync(file, async copy =>
        {
            RequireIntact(file);
            BackupAttachments.Take(copy);
            var content = await Read(
                copy, file, node, backup => Restoration.Of(backup, before, mayOthersVote, disarms, now))
                .ConfigureAwait(false);
            var kept = StateFile.PutAside(journal, string.Create(CultureInfo.InvariantCulture, $".before-{now:yyyyMMdd-HHmmss}"));
            JournalMark.Delete(journal);
            StateFile.Copy(copy, journal);
            return (content, kept);
        }).ConfigureAwait(false);
    }

    internal static async Task<Replica?> ReadIfIntact(string journal, NodeName node)
    {
        try
        {
            return (await Verify(journal, node).ConfigureAwait(false)).Replica;
        }
        catch (StateException)
        {
            return null;
        }
    }

    private static void RequireIntact(string file)
    {
        try
        {
            if (JournalCheck.Damage(file) is { } damage)
                throw new StateException($"{file} is damaged: {damage}");
        }
        catch (SqliteException e)
        {
            throw new StateException($"{file} cannot be read as a journal: {e.Message}");
        }
    }

    private static async Task<StateContent> Read(
        string copy, string file, NodeName node, Func<Replica, ImmutableArray<JournalEvent>> then)
    {
        // The condition is a constant for the Native AOT compiler, which therefore leaves the journal's libraries out.
        using var system = RuntimeFeature.IsDynamicCodeSupported
            ? StateJournal.StartLocalSystem(copy)
            : throw new PlatformNotSupportedException("Reading a journal requires the .NET runtime.");
        try
        {
            var reader = system.ActorOf(Props.Create(() => new ReaderLauncher(node, then)));
            var read = await reader.Ask<ReadReplica>(ReaderLauncher.Begin.Instance, ReadTimeout).ConfigureAwait(false);
            if (read.Replica is not { } replica)
                throw new StateException($"{file} is damaged: {read.Error}");
            if (replica.Id == Guid.Empty)
                throw new StateException($"{file} holds no state log.");
            return new StateContent(replica, TailState.Empty.Follow(replica.Log, replica.CommitIndex).Committed);
        }
        catch (AskTimeoutException e)
        {
            throw new IOException(
                $"{file} could not be read within {ReadTimeout.TotalMinutes:0} minutes. "
                + "Check the disk and the host's load, then try again.", e);
        }
        finally
        {
            await system.Terminate().ConfigureAwait(false);
        }
    }

    private sealed class ReaderLauncher : ReceiveActor
    {
        public ReaderLauncher(NodeName node, Func<Replica, ImmutableArray<JournalEvent>> then) => Receive<Begin>(_ =>
        {
            var asker = Sender;
            Context.ActorOf(Props.Create(() => new ReplicaReader(node, LogSettings.Default, asker, then)));
        });

        public sealed record Begin : INoSerializationVerificationNeeded
        {
            public static Begin Instance { get; } = new();
        }
    }
}
