using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>vm:1 runs on pve1, and pve3 finds an overlay on its disk.</summary>
public sealed class UnseenOverlayTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private readonly Cluster _cluster = new(3, hasManualTools: false);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_guest_does_not_fail_over_to_the_image_below_an_overlay(bool isFollowed)
    {
        Start(isFollowed);
        WriteOverlay();

        _cluster.Kill(1);
        Assert.Null(_cluster.Run().Where(1));
        Assert.Equal(new(BlockerKind.UnseenOverlay, _vm) { Detail = "/top" }, _cluster.Blocker(1));

        StopAndStart();
        Assert.Null(_cluster.Where(1));

        _cluster.Amend = report => report;
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void Nor_does_a_guest_that_was_added_while_it_ran()
    {
        _cluster.RunByHand(1, node: 1);
        Start(isFollowed: true);
        WriteOverlay();

        _cluster.Kill(1);

        Assert.Equal(BlockerKind.UnseenOverlay, _cluster.Run().Blocker(1)?.Kind);
        Assert.Empty(_cluster.Starts);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_overlay_of_a_finished_backup_blocks_nothing(bool isFollowed)
    {
        Start(isFollowed);
        Switch("/1", "/top");
        WriteOverlay();
        Switch("/top", "/1");

        _cluster.Kill(1);

        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Theory]
    [InlineData("top", true)]
    [InlineData("other", false)]
    public void The_file_that_a_backup_was_writing_when_the_host_died_blocks_nothing(string backup, bool starts)
    {
        Start(isFollowed: true);
        _cluster.Submit(new NoteDisks(_vm, default) { BackupFiles = [backup] });
        WriteOverlay();

        _cluster.Kill(1);

        Assert.Equal(starts, _cluster.Run().Where(1) is not null);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-1, false)]
    public void An_overlay_blocks_nothing_unless_it_was_written_after_the_owner_ruled_it_out(int seconds, bool starts)
    {
        Start(isFollowed: true);
        var noted = _cluster.Clock.AddMinutes(1).AddSeconds(seconds);
        WriteOverlay();
        _cluster.Submit(new NoteDisks(_vm, noted));

        _cluster.Kill(1);

        Assert.Equal(starts, _cluster.Run().Where(1) is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_clone_of_a_stopped_guest_blocks_nothing(bool isFollowed)
    {
        Start(isFollowed);

        StopAndStart(meanwhile: WriteOverlay);

        Assert.NotNull(_cluster.Where(1));
    }

    [Fact]
    public void A_hardware_record_follows_its_guest_to_an_overlay_and_keeps_its_pending_changes()
    {
        Start(isFollowed: false);
        _cluster.Submit(new SetResource(_cluster[1].Definition with { MemoryMib = 128 }));

        Switch("/1", "/top");

        var (next, running) = (_cluster[1].Definition, _cluster[1].Running);
        Assert.Equal((128, 64), (next.MemoryMib, running.MemoryMib));
        Assert.Equal([new("nfs", "/top") { Format = DiskFormat.Qcow2 }], next.Disks);
        Assert.Equal(next.Disks, running.Disks);
        Assert.NotNull(_cluster.Refusal(SwitchOf("/1", "/top")));
    }

    private static NoteDisks SwitchOf(string from, string to) =>
        new(_vm, default) { Switch = new(from, to, DiskFormat.Qcow2) { Storage = "nfs" } };

    private void Start(bool isFollowed)
    {
        _cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        var driver = isFollowed ? new DriverDefinition("libvirt") { Source = Cluster.Node(1) } : null;
        _cluster.Add(1, Cluster.Definition(1) with { Driver = driver }, on: 1).Run();
    }

    private void StopAndStart(Action? meanwhile = null)
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run();
        meanwhile?.Invoke();
        _cluster.Submit(new SetRequested(_vm, RequestedState.Started));
        _cluster.Run();
    }

    private void Switch(string from, string to) => _cluster.Submit(_cluster[1].Definition.Driver is null
        ? SwitchOf(from, to)
        : Core.Node.DefinitionDuties.Update(_cluster[1], _cluster[1].Definition with { Disks = [new("nfs", to)] })!);

    private void WriteOverlay()
    {
        var found = new GuestReport(_vm, Guid.Empty, GuestState.Stopped, Token.None)
        {
            Overlay = new("/top", _cluster.Clock.AddMinutes(1)),
        };
        _cluster.Clock = _cluster.Clock.AddMinutes(2);
        _cluster.Amend = report => report.Session.Node == Cluster.Node(3) && report.Of(_vm) is null
            ? report with { Guests = report.Guests.SetItem(_vm, found) }
            : report;
    }
}
