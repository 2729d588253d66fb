namespace AkkaHa.Devices.Inventory.Libvirt;

/// <summary>Reaches a guest through libvirt, which keeps its only monitor. States come from the status file.</summary>
internal sealed class DomainMonitor(LibvirtProcess guest, Virsh virsh) : IGuestMonitor
{
    // Longer than any hold.
    private static readonly TimeSpan Unlimited = TimeSpan.FromDays(2);
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(10);

    public async Task PauseAsync(Func<bool> begin)
    {
        using var status = new DomainStatus(guest.Id, guest.Domain);
        if (status.IsRunning() && !status.HasJobThatPauses() && begin())
            await RunAsync(Unlimited, "suspend").ConfigureAwait(false);
    }

    public async Task<bool> ResumeAsync()
    {
        using var status = new DomainStatus(guest.Id, guest.Domain);
        if (status.IsPausedByMigration())
            return true;
        // Also if the file says that it runs: libvirt may not have heard of the pause yet.
        return !status.HasJobThatPauses()
            && await RunAsync(Unlimited, "resume").ConfigureAwait(false) is var answer
            && (answer.Problem is null || (answer.IsAnswered && !status.IsPaused()));
    }

    public async Task<bool> SetClockAsync() =>
        !guest.Process.CommandLine.Mentions("org.qemu.guest_agent.0")
        || (await RunAsync(AgentTimeout, "domtime", "--now").ConfigureAwait(false)).Problem is null;

    private Task<VirshAnswer> RunAsync(TimeSpan timeout, string command, params string[] options) =>
        virsh.RunAsync(timeout, CancellationToken.None, [command, $"{guest.Uuid}", .. options]);
}
