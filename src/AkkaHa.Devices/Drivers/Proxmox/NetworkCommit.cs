using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// <c>pve-sdn-commit</c>, which may reload a booting host's network once it has quorum. Proxmox starts its own guests
/// after that.
/// </summary>
internal sealed class NetworkCommit(ProxmoxCluster cluster)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // A unit that hangs must not keep guests down.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private long? _firstAskedAt;
    private volatile bool _isOver;

    public async Task<bool> IsPendingAsync()
    {
        _firstAskedAt ??= cluster.Time.GetTimestamp();
        if (_isOver || cluster.Time.GetElapsedTime(_firstAskedAt.Value) >= LongestWait)
            return false;
        string[] query = ["show", "--property=Job", "--value", "pve-sdn-commit.service"];
        var answer = await cluster.Tools.AskAsync(cluster.Host.Systemctl, query, Timeout).ConfigureAwait(false);
        _isOver = answer.Problem is not null || !int.TryParse(answer.Output, out _);
        return !_isOver;
    }
}
