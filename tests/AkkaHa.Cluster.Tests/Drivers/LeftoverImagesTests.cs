using System.Buffers.Binary;
using System.Text;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Drivers;

/// <summary>vm:1 runs on this node, and a backup beside its disk is newer than that disk.</summary>
public sealed class LeftoverImagesTests : ILiveDisks, IDisposable
{
    private static readonly DateTimeOffset _written = new(2026, 1, 2, 0, 0, 0, TimeSpan.Zero);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly List<NoteDisks> _notes = [];
    private readonly LeftoverImages _images;
    private readonly ResourceRecord _guest;
    private object _answer = new CommandAccepted(1);
    private bool _writesItsDisks = true;
    private string[] _backups = [];

    public LeftoverImagesTests()
    {
        var disk = Write("disk", [1], _written.AddHours(-1));
        var name = Encoding.UTF8.GetBytes(disk);
        byte[] header = [.. "QFI"u8, 0xfb, 0, 0, 0, 2, .. new byte[120], .. name];
        BinaryPrimitives.WriteInt64BigEndian(header.AsSpan(8), header.Length - name.Length);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(16), name.Length);
        Write("backup", header, _written);

        var node = new AkkaHa.Cluster.Drivers.DriverContext(
            TestNode.Session.Node, [], AskAsync, _ => { }, new StoppedTime());
        _images = new(node, "libvirt", this);
        var definition = TestNode.Vm(1) with { Disks = [new("nfs", disk)] };
        _guest = new(definition, RequestedState.Started, ActualState.Started) { Owner = TestNode.Session };
    }

    bool ILiveDisks.HasRecordedGuests => false;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task An_image_that_the_guest_does_not_write_is_noted_until_that_is_committed()
    {
        _answer = new CommandRefused("no CRM");
        Assert.False(await _images.NoteAsync([_guest], default));

        _answer = new CommandAccepted(1);
        Assert.True(await _images.NoteAsync([_guest], default));
        Assert.True(await _images.NoteAsync([_guest], default));

        Assert.Equal([new(_guest.Id, _written), new(_guest.Id, _written)], _notes);
    }

    [Fact]
    public async Task Nothing_is_noted_while_the_guest_may_write_another_image()
    {
        _writesItsDisks = false;

        await _images.NoteAsync([_guest], default);

        Assert.Empty(_notes);
    }

    [Fact]
    public async Task The_files_of_a_backup_are_noted_when_it_begins_and_withdrawn_when_it_ends()
    {
        File.Delete(Path.Combine(_folder.FullName, "backup"));
        foreach (var files in (string[][])[[], ["backup"], ["backup"], [], []])
        {
            _backups = files;
            await _images.NoteAsync([_guest], default);
        }

        Assert.Equal(["backup", ""], _notes.Select(note => string.Concat(note.BackupFiles)));
    }

    ILookup<Guid, string> ILiveDisks.BackupFiles() => _backups.ToLookup(_ => _guest.Definition.Uuid);

    bool ILiveDisks.WritesOnlyDisksOf(ResourceDefinition guest) => _writesItsDisks;

    IReadOnlyList<DiskSwitch> ILiveDisks.SwitchesOf(ResourceDefinition started) => [];

    (string Name, Guid Uuid)? ILiveDisks.NetworkWriterOf(Guid guest, IEnumerable<string> disks) => null;

    private Task<object> AskAsync(object request, TimeSpan timeout, CancellationToken stop)
    {
        _notes.Add((NoteDisks)((Submit)request).Command);
        return Task.FromResult(_answer);
    }

    private string Write(string name, byte[] content, DateTimeOffset at)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllBytes(path, content);
        File.SetLastWriteTimeUtc(path, at.UtcDateTime);
        return path;
    }

    /// <summary>The search must not time out on a loaded machine.</summary>
    private sealed class StoppedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
