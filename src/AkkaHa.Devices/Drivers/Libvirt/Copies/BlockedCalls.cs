using System.Globalization;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Rehearsals;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>
/// Detects that someone waits for libvirt. During an export, libvirt holds back a migration, snapshot or backup of the
/// guest for 30 s and then refuses it. It sends no event, but the waiting call occupies one of its workers.
/// </summary>
internal sealed class BlockedCalls(LibvirtFiles files, Workspace workspace)
{
    // Ordinary calls take milliseconds.
    private const int BusySamples = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The daemon whose workers can be counted.</summary>
    /// <exception cref="IOException">There is none, so an export could not yield.</exception>
    public async Task<string> FindDaemonAsync()
    {
        // The modular daemon's socket exists only where it is in use.
        foreach (var daemon in new[] { "virtqemud", "libvirtd" })
        {
            if (await BusyWorkersAsync(daemon).ConfigureAwait(false) is not null)
                return daemon;
        }

        throw new IOException("virt-admin cannot reach libvirt; enable libvirtd-admin.socket on the guest's host");
    }

    /// <summary>Ends the workspace once a call has been blocked for some seconds.</summary>
    public async Task WatchAsync(string daemon)
    {
        try
        {
            for (var busy = 0; busy < BusySamples;)
            {
                await workspace.PauseAsync(Interval).ConfigureAwait(false);
                busy = await BusyWorkersAsync(daemon).ConfigureAwait(false) == 0 ? 0 : busy + 1;
            }
        }
        finally
        {
            workspace.End("libvirt on the guest's host has other work, such as a migration or backup");
        }
    }

    private async Task<int?> BusyWorkersAsync(string daemon)
    {
        string[] arguments = ["--connect", files.AdminUri(daemon), "server-threadpool-info", daemon];
        var answer = await workspace.RunAsync(new("virt-admin", arguments, Timeout), workspace.Ended)
            .ConfigureAwait(false);
        var rows = DomainClient.Info(answer.Output);
        return Number("nWorkers") - Number("freeWorkers");

        int? Number(string row) =>
            int.TryParse(rows[row].FirstOrDefault(), CultureInfo.InvariantCulture, out var count) ? count : null;
    }
}
