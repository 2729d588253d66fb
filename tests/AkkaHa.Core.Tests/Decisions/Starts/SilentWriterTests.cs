using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>
/// What a member has reported still blocks after it has gone silent. vm:1 runs on pve1 and vm:2 on pve2. No host has
/// manual tools, so that silence alone blocks nothing.
/// </summary>
public sealed class SilentWriterTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private readonly Cluster _cluster = new Cluster(5, hasManualTools: false).Add(1, on: 1).Add(2, on: 2).Run();
    private GuestReport? _found;
    private int _foundOn = 2;

    public SilentWriterTests() => _cluster.Amend = report =>
        report.Session.Node == Cluster.Node(_foundOn) && _found is not null
            ? report with { HidesStrangers = true, Guests = report.Guests.SetItem(_vm, _found) }
            : report;

    [Theory]
    [InlineData("vm:2", true)]
    [InlineData(GuestReport.KernelAsWriter, true)]
    [InlineData("a rescue system", false)]
    public void A_writer_blocks_until_a_proof_that_covers_it(string writer, bool isEndedByTime)
    {
        Upgrade();
        CrashBeside(Writer(writer));

        _cluster.Lose(2);
        Assert.Null(_cluster.Run().Where(1));

        ProveByTime(2);
        Assert.Equal(isEndedByTime, _cluster.Run().Where(1) is not null);
    }

    [Theory]
    [InlineData("vm:2")]
    [InlineData(GuestReport.KernelAsWriter)]
    public void A_writer_also_blocks_while_some_nodes_are_not_upgraded(string writer)
    {
        CrashBeside(Writer(writer));

        _cluster.Lose(2);
        Assert.Null(_cluster.Run().Where(1));

        _cluster.SwitchOff(2);
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void An_incoming_copy_blocks_until_its_host_is_proven_dead()
    {
        Upgrade();
        CrashBeside(Writer("vm:2"));
        (_found, _foundOn) = (new GuestReport(_vm, Guid.Empty, GuestState.Incoming, Token.None), 3);
        Settle();

        _cluster.Lose(3);
        Assert.Null(_cluster.Run().Where(1));

        ProveByTime(3);
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void The_wait_follows_a_borrower_that_moves_to_another_host()
    {
        Upgrade();
        _cluster.Give(new NoteBorrower(_vm, Cluster.Vm(2)));
        _cluster.Submit(new MoveResource(Cluster.Vm(2), Cluster.Node(3), MoveKind.Relocate, "a test"));
        _cluster.Run().Lose(3);

        _cluster.Die(1, node: 1);

        Assert.Null(_cluster.Run().Where(1));
        Assert.Equal(new(BlockerKind.FencePending, _vm, Cluster.Node(3)), _cluster.Blocker(1));
    }

    [Fact]
    public void The_host_that_ran_a_guest_stays_in_may_run_while_its_kernel_holds_writes()
    {
        Upgrade();
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        Decide();
        (_found, _foundOn) = (Writer(GuestReport.KernelAsWriter) with { Token = _cluster[1].Token }, 1);
        Settle();
        _cluster.Submit(new SetRequested(_vm, RequestedState.Started));
        Assert.Equal(BlockerKind.PendingWrites, _cluster.Blocker(1)?.Kind);

        _cluster.Lose(1);

        Assert.Null(_cluster.Run().Where(1));
    }

    [Fact]
    public void A_definition_that_is_refused_for_its_disk_names_the_borrower()
    {
        Upgrade();
        var read = Cluster.Definition(2) with
        {
            Disks = [.. Cluster.Definition(2).Disks, .. Cluster.Definition(1).Disks],
            Driver = new DriverDefinition("libvirt") { Source = Cluster.Node(2) },
        };

        var notes = DiskRefusals.Borrowings(_cluster.State, new SetResource(read), DiskSights.None);

        Assert.Equal(new NoteBorrower(_vm, Cluster.Vm(2)), Assert.Single(notes));
    }

    [Fact]
    public void The_guard_permits_no_start_while_the_borrowers_host_is_silent()
    {
        Upgrade();
        _cluster.Give(new NoteBorrower(_vm, Cluster.Vm(2)));
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        var request = new PermitRequest(_cluster.Run().State.Nodes[Cluster.Node(1)].Admitted!.Value, _vm, false);
        string? Refusal() =>
            StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings).Refusal;
        Assert.Null(Refusal());

        _cluster.Lose(2);

        Assert.Contains("writing its disks", Refusal(), StringComparison.Ordinal);
    }

    private static GuestReport Writer(string name) =>
        new(_vm, Guid.Empty, GuestState.Stopped, Token.None) { DiskWriter = name, SearchedAsOf = long.MaxValue };

    private void Upgrade()
    {
        _cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        _cluster.Run();
    }

    private void CrashBeside(GuestReport found)
    {
        _cluster.TryGive(new EnableExemptions());
        _found = found;
        _cluster.Die(1, node: 1);
        Settle();
        Assert.Null(_cluster.Where(1));
    }

    // A node with pending writes is asked without end, so the cluster never comes to rest.
    private void Settle() => _cluster.Run(maxRounds: 10, mustEnd: false);

    private void Decide() =>
        Core.Decisions.Crm.Manager.Decide(_cluster.State, _cluster.Seen(), _cluster.Manager).ForEach(_cluster.Give);

    private void ProveByTime(int node)
    {
        var lost = _cluster.State.Nodes[Cluster.Node(node)];
        _cluster.Give(new ProveBoot(new Proof(lost.Admitted!.Value, ProofKind.Bound, "time", lost.DenialIndex!.Value)));
    }
}
