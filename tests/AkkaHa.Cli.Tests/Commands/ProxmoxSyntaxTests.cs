using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests.Commands;

public sealed class ProxmoxSyntaxTests
{
    [Theory]
    [InlineData("ha-manager add vm:100 --group production", "add vm:100 --group production")]
    [InlineData("ha-manager add 100 -state started --max_restart=2", "add vm:100 --state started --max-restart 2")]
    [InlineData("ha-manager set vm:100 --state ignored", "set vm:100 --state ignored")]
    [InlineData("ha-manager migrate vm:100 pve2", "migrate vm:100 pve2")]
    [InlineData("ha-manager status", "status")]
    [InlineData("ha-manager config", "resource list")]
    [InlineData("groupadd production --nodes pve1:1,pve2:2,pve3:3 --restricted", "group add production pve1=2 pve2=1 pve3=0 --restricted on --failback on")]
    [InlineData("ha-manager groupadd office --nodes pve1,pve2 --nofailback 1 --comment desks", "group add office pve1=0 pve2=0 --failback off")]
    [InlineData("set-maintenance pve1 --enable", "maintenance pve1 --enable")]
    [InlineData("crm-command node-maintenance enable pve1", "maintenance pve1 --enable")]
    [InlineData("ha-manager crm-command node-maintenance disable pve1 --config n.conf", "maintenance pve1 --config n.conf --disable")]
    [InlineData("crm-command stop vm:100 30", "set vm:100 --state stopped --within 30s")]
    [InlineData("crm-command disarm-ha freeze", "disarm")]
    [InlineData("pvecm expected 1", "quorum expected 1")]
    [InlineData("pvecm delnode pve3", "node remove pve3")]
    [InlineData("pvecm status", "quorum status")]
    [InlineData("group add fast --nodes pve1=1,pve2=2", "group add fast pve1=1,pve2=2")]
    [InlineData("group set fast --nodes=pve1 --failback on", "group set fast pve1 --failback on")]
    [InlineData("help fence test", "fence test --help")]
    [InlineData("status --json", "status --json")]
    [InlineData("add vm:100 --disk nfs:/a.raw --group none", "add vm:100 --disk nfs:/a.raw --group none")]
    public void A_Proxmox_command_is_accepted_as_typed(string typed, string meant) =>
        Assert.Equal(meant, string.Join(' ', ProxmoxSyntax.Translate(typed.Split(' '))));

    [Theory]
    [InlineData("crm-command dance", "expected migrate, relocate")]
    [InlineData("ha-manager rules add node-affinity", "akkaha group add")]
    [InlineData("pvecm add 10.0.0.1", "akkaha setup --join")]
    [InlineData("groupadd g --nodes pve1:high", "expected a whole number")]
    public void A_command_without_an_equivalent_suggests_the_alternative(string typed, string hint) =>
        Assert.Contains(hint, Assert.Throws<FormatException>(() => ProxmoxSyntax.Translate(typed.Split(' '))).Message, StringComparison.Ordinal);
}
