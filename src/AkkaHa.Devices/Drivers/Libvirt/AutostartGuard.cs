namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Keeps autostart off for all managed guests. A node may still have a definition from before a guest was added, and
/// libvirt would start a second instance from it at boot.
/// </summary>
internal sealed class AutostartGuard(Virsh virsh, Func<Guid, bool> isReleased, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan _interval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _retry = TimeSpan.FromSeconds(10);

    private volatile HashSet<Guid>? _guests;

    public void Watch(HashSet<Guid> guests) => _ = RunAsync(_guests = guests);

    public void Stop() => _guests = null;

    private async Task RunAsync(HashSet<Guid> guests)
    {
        while (ReferenceEquals(guests, _guests))
        {
            var automatic = await VirshAsync("list", "--all", "--autostart", "--uuid").ConfigureAwait(false);
            foreach (var domain in automatic.Output.Split('\n', StringSplitOptions.TrimEntries))
            {
                if (Guid.TryParse(domain, out var uuid) && guests.Contains(uuid) && !isReleased(uuid))
                    await VirshAsync("autostart", "--disable", domain).ConfigureAwait(false);
            }

            await Task.Delay(automatic.Problem is null ? _interval : _retry, time).ConfigureAwait(false);
        }
    }

    private Task<VirshAnswer> VirshAsync(params string[] command) =>
        virsh.RunAsync(timeout, CancellationToken.None, command);
}
