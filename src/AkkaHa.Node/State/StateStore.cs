using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host;

namespace AkkaHa.Node.State;

/// <summary>What a file with a node's state log holds.</summary>
/// <param name="Replica">The replica, as it would be found at the next start.</param>
/// <param name="State">The committed state.</param>
public sealed record StateContent(Replica Replica, ClusterState State)
{
    /// <summary>A few lines for people.</summary>
    public string Describe() => string.Create(CultureInfo.InvariantCulture, $"""
        replica {Replica.Id}, started {Replica.StartCounter} times, promised {Replica.PromisedEpoch}
        cluster {State.ClusterId}, {Replica.Configuration?.Describe() ?? "no voters"}
        entries {Replica.Log.FirstIndex} to {Replica.Log.LastIndex}, committed up to {Replica.CommitIndex}
        {State.Describe()}
        """);
}

/// <summary>Copies a node's state log to a file and back, and checks one. The journal is SQLite; it may be in use while it is copied.</summary>
public static class StateStore
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The journal in a data directory.</summary>
    public static string JournalIn(string dataDirectory) => Path.Combine(dataDirectory, "journal.db");

    /// <summary>Copies the journal of a node, running or not, and checks the copy.</summary>
    /// <exception cref="StateException">There is no journal, the file is there already, or the copy is damaged.</exception>
    public static async Task<StateContent> BackUp(string dataDirectory, string file, NodeName node)
    {
        StateFile.CopyToNew(JournalIn(dataDirectory), file);
        StateContent content;
        try
        {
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
            // The backup is good all the same.
        }

        return content;
    }

    /// <summary>When this node's state was last copied to a file that was found sound; null if it never was.</summary>
    public static DateTimeOffset? LastBackup(string dataDirectory) =>
        File.Exists(BackupMarkIn(dataDirectory)) ? new DateTimeOffset(File.GetLastWriteTimeUtc(BackupMarkIn(dataDirectory))) : null;

    private static string BackupMarkIn(string dataDirectory) => Path.Combine(dataDirectory, "last-backup");

    /// <summary>Reads a journal from its first event to the last, as a start of the node would; it may be in use.</summary>
    /// <exception cref="StateException">It is damaged, or no journal of a state log.</exception>
    public static Task<StateContent> Verify(string file, NodeName node) => StateFile.ReadCopyAsync(file, copy => Read(copy, file, node, _ => []));

    /// <summary>Puts a backup in the place of the journal of a node that is stopped; what was there is kept beside it.</summary>
    /// <remarks>The node has no vote by it where others could have newer entries: see <see cref="Restoration"/>.</remarks>
    /// <returns>What it holds, and where the old journal is; null if there was none.</returns>
    /// <exception cref="StateException">The backup is no state log, or damaged.</exception>
    public static async Task<(StateContent Content, string? Kept)> Restore(
        string file, string dataDirectory, NodeName node, DateTimeOffset now, bool mayOthersVote = true, bool disarms = false)
    {
        using var daemonLock = DaemonLock.Take(dataDirectory);
        var journal = JournalIn(dataDirectory);
        var before = await ReadIfSound(journal, node).ConfigureAwait(false);
        return await StateFile.ReadCopyAsync(file, async copy =>
        {
            var content = await Read(copy, file, node, backup => Restoration.Of(backup, before, mayOthersVote, disarms, now)).ConfigureAwait(false);
            var kept = StateFile.PutAside(journal, string.Create(CultureInfo.InvariantCulture, $".before-{now:yyyyMMdd-HHmmss}"));
            StateFile.Copy(copy, journal);
            return (content, kept);
        }).ConfigureAwait(false);
    }

    internal static async Task<Replica?> ReadIfSound(string journal, NodeName node)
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

    private static async Task<StateContent> Read(string copy, string file, NodeName node, Func<Replica, ImmutableArray<JournalEvent>> then)
    {
        // The condition is a constant for the Native AOT compiler, which therefore leaves the journal's libraries out.
        using var system = RuntimeFeature.IsDynamicCodeSupported
            ? StateJournal.StartLocalSystem(copy)
            : throw new PlatformNotSupportedException("Reading a journal requires the .NET runtime.");
        try
        {
            var reader = system.ActorOf(Props.Create(() => new Asking(node, then)));
            var read = await reader.Ask<ReadReplica>(Asking.Begin.Instance, ReadTimeout).ConfigureAwait(false);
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

    /// <summary>Asks a reader on behalf of one who is no actor.</summary>
    private sealed class Asking : ReceiveActor
    {
        public Asking(NodeName node, Func<Replica, ImmutableArray<JournalEvent>> then) => Receive<Begin>(_ =>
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
