using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>A BMC reports a different UUID than its node does.</summary>
public sealed class PowerOwnersTests
{
    private static readonly NodeName _pve2 = new("pve2");

    private readonly PowerOwners _owners = new();

    public PowerOwnersTests()
    {
        _owners.Know(Real.Pve1, Uuid(1));
        _owners.Know(_pve2, Uuid(2));
    }

    [Fact]
    public void A_mismatched_BMC_is_not_used_while_another_identifies_its_node_until_its_own_uuid_matches()
    {
        _owners.Note(_pve2, Bmc("bmc2"), Uuid(9));
        _owners.Note(Real.Pve1, Bmc("bmc1"), Uuid(1));
        Assert.Contains($"uuid = {Uuid(9)}", _owners.Refusal(Real.Pve1, _pve2, Bmc("bmc2")), StringComparison.Ordinal);

        _owners.Note(_pve2, Bmc("bmc2"), Uuid(2));

        Assert.Null(_owners.Refusal(Real.Pve1, _pve2, Bmc("bmc2")));
    }

    [Fact]
    public void A_mismatched_BMC_fails_the_test_but_is_used_if_no_BMC_identifies_its_node()
    {
        _owners.Note(Real.Pve1, Bmc("bmc1"), Uuid(8));

        Assert.NotNull(_owners.Note(_pve2, Bmc("bmc2"), Uuid(9)));
        Assert.Null(_owners.Refusal(Real.Pve1, _pve2, Bmc("bmc2")));
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(7, false)]
    public void A_BMC_with_a_configured_uuid_is_used_only_if_it_reports_that_uuid(int set, bool isUsed)
    {
        var bmc = Bmc("bmc2", Uuid(set));

        _owners.Note(_pve2, bmc, Uuid(9));

        Assert.Equal(isUsed, _owners.Refusal(Real.Pve1, _pve2, bmc) is null);
    }

    [Fact]
    public void A_BMC_that_identifies_another_node_is_not_used_even_if_its_own_node_never_reported_a_uuid()
    {
        _owners.Note(new NodeName("pve3"), Bmc("bmc3"), Uuid(2));

        Assert.Contains(
            "controls pve2, not pve3",
            _owners.Refusal(Real.Pve1, new NodeName("pve3"), Bmc("bmc3")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_BMC_of_a_machine_that_was_replaced_is_not_used_for_the_new_one()
    {
        _owners.Note(_pve2, Bmc("bmc2"), Uuid(2));
        _owners.Follow(AdmittedOn(Uuid(2)));
        Assert.Null(_owners.Mismatch(_pve2, Bmc("bmc2")));

        _owners.Follow(AdmittedOn(Uuid(5)));

        Assert.NotNull(_owners.Mismatch(_pve2, Bmc("bmc2")));
    }

    [Fact]
    public void The_BMC_of_a_machine_that_only_answers_under_the_name_of_a_node_is_not_used_for_it()
    {
        _owners.Note(Real.Pve1, Bmc("bmc1"), Uuid(1));
        _owners.Follow(AdmittedOn(Uuid(2)));

        _owners.Know(_pve2, Uuid(5));
        _owners.Note(_pve2, Bmc("bmc2"), Uuid(5));

        Assert.NotNull(_owners.Mismatch(_pve2, Bmc("bmc2")));
        Assert.False(_owners.AreConfirmed(_pve2, [Bmc("bmc2")], [Uuid(5)]));
    }

    [Fact]
    public void The_BMC_of_a_new_machine_is_used_once_its_node_may_be_replaced()
    {
        _owners.Note(Real.Pve1, Bmc("bmc1"), Uuid(1));
        _owners.Follow(AdmittedOn(Uuid(2), identity: ""));

        Assert.Null(_owners.Note(_pve2, Bmc("bmc2"), Uuid(5)));
    }

    [Theory]
    [InlineData(NodeCondition.Offline, false)]
    [InlineData(NodeCondition.Online, true)]
    internal void A_uuid_shared_only_with_a_retired_node_is_checked_against_the_BMC(NodeCondition other, bool isUsed)
    {
        _owners.Note(Real.Pve1, Bmc("bmc1"), Uuid(1));
        _owners.Follow(AdmittedOn(Uuid(4)).With(new NodeRecord(new NodeName("pve4"), "machine-4", other) { SystemUuid = Uuid(4) }));

        _owners.Note(_pve2, Bmc("bmc2"), Uuid(2));

        Assert.Equal(isUsed, _owners.Mismatch(_pve2, Bmc("bmc2")) is null);
        Assert.False(_owners.AreConfirmed(_pve2, [Bmc("bmc2")], [Uuid(4)]));
    }

    private static ClusterState AdmittedOn(SystemUuid machine, string identity = "machine-2") =>
        ClusterState.Empty.With(new NodeRecord(_pve2, identity, NodeCondition.Offline) { SystemUuid = machine });

    private static SystemUuid Uuid(int last) => SystemUuid.Parse(FormattableString.Invariant($"4c4c4544-0042-3510-8053-b4c04f46513{last}"))!;

    private static IpmiDevice Bmc(string name, SystemUuid? uuid = null) => new(new IpmiSettings(name, "127.0.0.1", "admin", "password") { Uuid = uuid }, Real.Tools, Real.Time);
}
