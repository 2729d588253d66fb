using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>What a daemon leaves for its successor and for the watchdog feeder.</summary>
/// <param name="State">The boot's state.</param>
/// <param name="DaemonGrace">How long the feeder stands in for a daemon that is down.</param>
/// <param name="Directories">Where the heartbeat areas are: directories and Ceph pools.</param>
internal sealed record SavedFreeze(FreezeState State, TimeSpan DaemonGrace, IReadOnlyList<string> Directories)
{
    /// <summary>The TCP ports of the nodes, which a hold never blocks.</summary>
    public IReadOnlyList<int> ClusterPorts { get; init; } = [];
}

/// <summary>Keeps a <see cref="SavedFreeze"/> for the rest of the boot.</summary>
internal interface IFreezeStore
{
    /// <summary>What was saved; null if there is no permit, or it cannot be read.</summary>
    SavedFreeze? Load();

    /// <summary>Replaces what was saved, or at least removes it.</summary>
    /// <returns>False if the previous content may still be read.</returns>
    bool Save(SavedFreeze saved);
}

/// <summary>The file <c>freeze</c> in the run directory.</summary>
internal sealed class FreezeFile(string directory) : IFreezeStore
{
    private const int Version = 1;

    // A program that extends on a read alone knows only version 1, so it finds no permit under such terms.
    private const int WritesFirstVersion = 2;

    private readonly string _path = Path.Combine(directory, "freeze");

    public SavedFreeze? Load()
    {
        try
        {
            var content = CheckedFile.ReadBytes(_path) ?? throw CheckedFile.Damaged(_path);
            using var reader = new BinaryReader(new MemoryStream(content));
            return reader.ReadInt32() switch
            {
                Version => Read(reader),
                WritesFirstVersion => ReadWritesFirst(reader),
                _ => null,
            };
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    public bool Save(SavedFreeze saved)
    {
        var isReplaced = saved.State.Permit is { } permit && BestEffort.Try(
            () => AtomicFile.Write(_path, BinaryFields.Bytes(to => Write(to, saved, permit)), FileStyle.Runtime));
        return isReplaced || !Directory.Exists(directory) || BestEffort.Try(() => File.Delete(_path));
    }

    private static void Write(BinaryWriter writer, SavedFreeze saved, FreezePermit permit)
    {
        var writesFirst = permit.Terms.WritesFirst || saved.State.Proposed.WritesFirst;
        writer.Write(writesFirst ? WritesFirstVersion : Version);
        if (writesFirst)
        {
            writer.Write(permit.Terms.WritesFirst);
            writer.Write(saved.State.Proposed.WritesFirst);
        }

        writer.Put(permit.Session.Boot);
        writer.Write(permit.Session.StartedAtNanos);
        writer.Put(permit.Cluster);
        writer.Put(permit.AsOf);
        Write(writer, permit.Terms);
        writer.Write(permit.Slot);
        writer.PutAll(permit.Guests, id => writer.Write(id.ToString()));
        Write(writer, saved.State.Proposed);
        writer.PutOptional(saved.State.DeniedAsOf);
        writer.Write(saved.DaemonGrace.Ticks);
        writer.PutAll(saved.Directories, writer.Write);
        // A feeder of 0.4.0 may still be running, and stops reading here.
        writer.Write(permit.Terms.HoldLimit.Ticks);
        writer.Write(permit.AllowsHold);
        writer.PutAll(permit.Migrating, id => writer.Write(id.ToString()));
        writer.Write(saved.State.Proposed.HoldLimit.Ticks);
        writer.Write(saved.State.GapEpoch);
        // A feeder of 0.6.0 stops reading here.
        WriteOverrun(writer, permit.Terms);
        WriteOverrun(writer, saved.State.Proposed);
        writer.Write(permit.AllowsOverrun);
        writer.PutAll(permit.Unmanaged, id => writer.Write(id.ToString()));
        writer.PutAll(saved.ClusterPorts, writer.Write);
    }

    private static SavedFreeze ReadWritesFirst(BinaryReader reader)
    {
        var (isCommitted, isProposed, saved) = (reader.ReadBoolean(), reader.ReadBoolean(), Read(reader));
        var (state, permit) = (saved.State, saved.State.Permit!);
        return saved with
        {
            State = state with
            {
                Permit = permit with { Terms = permit.Terms with { WritesFirst = isCommitted } },
                Proposed = state.Proposed with { WritesFirst = isProposed },
            },
        };
    }

    private static SavedFreeze Read(BinaryReader reader)
    {
        var permit = new FreezePermit(
            new Session(reader.GetBoot(), reader.ReadInt64()), reader.GetGuid(), reader.GetPosition(),
            ReadTerms(reader), reader.ReadInt32(), ReadGuests(reader));
        var state = new FreezeState(ReadTerms(reader)) { Permit = permit, DeniedAsOf = reader.GetOptionalPosition() };
        var saved = new SavedFreeze(state, new TimeSpan(reader.ReadInt64()), [.. reader.GetAll(reader.ReadString)]);
        if (IsAtEnd(reader))
            return saved;
        saved = saved with { State = ReadHold(reader, state, permit) };
        return IsAtEnd(reader) ? saved : ReadOverrun(reader, saved);
    }

    private static bool IsAtEnd(BinaryReader reader) => reader.BaseStream.Position == reader.BaseStream.Length;

    private static SavedFreeze ReadOverrun(BinaryReader reader, SavedFreeze saved)
    {
        var committed = ReadOverrun(reader, saved.State.Permit!.Terms);
        var proposed = ReadOverrun(reader, saved.State.Proposed);
        var permit = saved.State.Permit with
        {
            Terms = committed,
            AllowsOverrun = reader.ReadBoolean(),
            Unmanaged = ReadGuests(reader),
        };
        return saved with
        {
            State = saved.State with { Permit = permit, Proposed = proposed },
            ClusterPorts = [.. reader.GetAll(reader.ReadInt32)],
        };
    }

    private static void WriteOverrun(BinaryWriter writer, FreezeTerms terms)
    {
        writer.Write(terms.Overrun.Ticks);
        writer.PutAll(terms.Spared, id => writer.Write(id.ToString()));
    }

    private static FreezeTerms ReadOverrun(BinaryReader reader, FreezeTerms terms) =>
        terms with { Overrun = new(reader.ReadInt64()), Spared = ReadGuests(reader) };

    private static ImmutableSortedSet<ResourceId> ReadGuests(BinaryReader reader) =>
        [.. reader.GetAll(() => ResourceId.Parse(reader.ReadString()))];

    private static FreezeState ReadHold(BinaryReader reader, FreezeState state, FreezePermit permit) => state with
    {
        Permit = permit with
        {
            Terms = permit.Terms with { HoldLimit = new(reader.ReadInt64()) },
            AllowsHold = reader.ReadBoolean(),
            Migrating = ReadGuests(reader),
        },
        Proposed = state.Proposed with { HoldLimit = new(reader.ReadInt64()) },
        GapEpoch = reader.ReadInt64(),
    };

    private static void Write(BinaryWriter writer, FreezeTerms terms)
    {
        writer.Write(terms.Revision);
        writer.Write(terms.NeedsStorage);
        writer.Write(terms.Ttl.Ticks);
        writer.PutAll(terms.Areas, writer.Put);
    }

    private static FreezeTerms ReadTerms(BinaryReader reader) =>
        new(reader.ReadInt64(), reader.ReadBoolean(), new(reader.ReadInt64()), [.. reader.GetAll(reader.GetGuid)]);
}
