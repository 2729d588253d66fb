using System.Threading.Channels;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Writes what the cluster has done as finished tasks of this node, which Proxmox's GUI lists.</summary>
internal sealed class TaskWriter(ProxmoxCluster cluster)
{
    public const string TypePrefix = "akkaha-";

    private const int MaxPending = 200;

    // Proxmox has no command for this. The texts are arguments, and never part of the program.
    private const string Script = """
        use PVE::RPCEnvironment;
        PVE::RPCEnvironment->setup_default_cli_env();
        while (my ($type, $id, $log) = splice(@ARGV, 0, 3)) {
            PVE::RPCEnvironment::get()->fork_worker($type, $id, 'root@pam', sub { print "$log\n" });
        }
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly Channel<string[]> _pending = Channel.CreateBounded<string[]>(
        new BoundedChannelOptions(MaxPending) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>How long nothing must have happened. A recovery needs the CPUs and the list of tasks itself.</summary>
    public TimeSpan QuietTime { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Returns at once. <paramref name="page"/> is the address of AkkaHa's web page, if it has one.</summary>
    public void Add(Intervention done, string? page)
    {
        var (id, path) = done.Guest is { } guest ? (ProxmoxHost.Vmid(guest), $"#/guest/{guest}") : ($"{done.Node}", "");
        var details = page is null ? $"akkaha events {done.Guest?.ToString() ?? id}" : page + path;
        var log = FormattableString.Invariant($"{cluster.Time.GetUtcNow():u} {done.Text}\nDetails: {details}");
        _pending.Writer.TryWrite([TypePrefix + done.Kind.ToString().ToLowerInvariant(), id, log]);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (await _pending.Reader.WaitToReadAsync(stop).ConfigureAwait(false))
        {
            var count = _pending.Reader.Count;
            await Task.Delay(QuietTime, cluster.Time, stop).ConfigureAwait(false);
            if (_pending.Reader.Count != count || !await IsIdleAsync().ConfigureAwait(false))
                continue;
            List<string> arguments = ["-e", Script, "--"];
            while (_pending.Reader.TryRead(out var task))
                arguments.AddRange(task);
            // A failure is not retried: that could repeat tasks, and AkkaHa's own history has the events.
            await cluster.RunAsync(new(cluster.Host.Root + "/usr/bin/perl", [.. arguments], Timeout), stop)
                .ConfigureAwait(false);
        }
    }

    private async Task<bool> IsIdleAsync() =>
        await cluster.TryRecentAsync().ConfigureAwait(false) is { IsQuorate: true }
        && !ProxmoxTask.All(cluster.Host).Any(task => task is { IsStart: true, IsRunning: true });
}
