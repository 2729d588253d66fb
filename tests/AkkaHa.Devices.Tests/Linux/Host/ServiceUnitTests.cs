using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class ServiceUnitTests
{
    private const string Good = "KillMode=process\nDelegate=yes\nRuntimeDirectory=akkaha\nRuntimeDirectoryPreserve=yes\n";

    [Theory]
    [InlineData("0::/system.slice/akkaha.service\n", "akkaha.service")]
    [InlineData("0::/system.slice/akkaha.service/daemon\n", "akkaha.service")]
    [InlineData("4:memory:/x.service\n1:name=systemd:/system.slice/system-akkaha.slice/akkaha@pve1.service\n0::/\n", "akkaha@pve1.service")]
    [InlineData("0::/user.slice/user-0.slice/session-3.scope\n", null)]
    public void The_unit_is_derived_from_the_control_group(string cgroups, string? unit) => Assert.Equal(unit, ServiceUnit.NameIn(cgroups));

    [Theory]
    [InlineData(" 812 reboot.target               start waiting\n 840 akkaha.service stop running\n", LeaveKind.Reboot)]
    [InlineData("812 kexec.target start waiting\n", LeaveKind.Reboot)]
    [InlineData("812 shutdown.target start waiting\n813 poweroff.target start waiting\n", LeaveKind.Shutdown)]
    [InlineData("840 akkaha.service restart running\n", null)]
    [InlineData("840 my-reboot.target.service stop running\n", null)]
    [InlineData("", null)]
    internal async Task A_host_shutdown_is_distinguished_from_a_daemon_restart(string says, LeaveKind? kind) =>
        Assert.Equal(kind, await ServiceUnit.HostShutdownKindAsync(new Systemctl(says)));

    [Theory]
    [InlineData("840 akkaha.service restart running\n", true)]
    [InlineData("840 akkaha.service stop running\n841 libvirtd.service restart waiting\n", false)]
    [InlineData("", false)]
    public async Task Only_a_restart_job_of_the_own_unit_is_a_restart(string says, bool isRestart) =>
        Assert.Equal(isRestart, await ServiceUnit.IsRestartingAsync(new Systemctl(says), "akkaha.service"));

    [Theory]
    [InlineData("KillMode=process", "KillMode=control-group", "Set KillMode=process")]
    [InlineData("KillMode=process", "KillMode=mixed", "Set KillMode=process")]
    [InlineData("Delegate=yes", "Delegate=no", "Set Delegate=yes")]
    [InlineData("Preserve=yes", "Preserve=no", "Set RuntimeDirectoryPreserve=yes")]
    [InlineData("Preserve=yes", "Preserve=restart", "Set RuntimeDirectoryPreserve=yes")]
    public void A_setting_that_would_kill_guests_is_reported_with_the_fix(string good, string bad, string told)
    {
        Assert.Empty(ServiceUnit.Problems("akkaha.service", Good, "/run/akkaha"));
        var problems = ServiceUnit.Problems("akkaha.service", Good.Replace(good, bad, StringComparison.Ordinal), "/run/akkaha/");
        Assert.Equal(2, problems.Count);
        Assert.Contains(told, problems[0], StringComparison.Ordinal);
        Assert.Contains("systemctl edit akkaha.service", problems[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("After=libvirtd.service virt-guest-shutdown.target\nWants=virt-guest-shutdown.target\n", 0)]
    [InlineData("After=libvirtd.service virt-guest-shutdown.target\nWants=network-online.target\n", 2)]
    [InlineData("After=libvirtd.service\nWants=virt-guest-shutdown.target\n", 2)]
    public void With_libvirt_the_unit_must_pull_in_and_follow_the_target_of_its_guests(string order, int problems) =>
        Assert.Equal(problems, ServiceUnit.Problems("akkaha.service", Good + order, "/run/akkaha", usesLibvirt: true).Count);

    [Fact]
    public void A_run_directory_that_systemd_does_not_manage_is_not_checked() =>
        Assert.Empty(ServiceUnit.Problems("akkaha.service", Good.Replace("Preserve=yes", "Preserve=no", StringComparison.Ordinal), "/run/akkaha-guests"));

    private sealed class Systemctl(string says) : IToolRunner
    {
        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            Assert.Equal(("systemctl", "list-jobs"), (command.Program, command.Arguments[0]));
            return Task.FromResult(new ToolResult(new ProcessExit(0, null), false, says, "", TimeSpan.Zero));
        }
    }
}
