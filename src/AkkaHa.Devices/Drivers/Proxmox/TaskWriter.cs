using System.Threading.Channels;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Writes what the cluster has done as finished tasks of this node, which Proxmox's GUI lists.</summary>
internal sealed class TaskWriter(ProxmoxCluster cluster)
{
    public const string TypePrefix = "akkaha-";

    private const int MaxPending = 200;

    // Proxmox has no command for this. The texts are arguments, and never part of the program. It writes a failed
    // task to the cluster log by itself. A fence also gets the notification that its own HA would send.
    private const string Script = """
        use PVE::RPCEnvironment;
        PVE::RPCEnvironment->setup_default_cli_env();
        while (my ($type, $id, $log, $error) = splice(@ARGV, 0, 4)) {
            PVE::RPCEnvironment::get()->fork_worker($type, $id, 'root@pam', sub {
                print "$log\n";
                die "$error\n" if $error;
                notify_fence($id, $log) if $type eq 'akkaha-fence';
            });
        }
        sub notify_fence {
            my ($node, $log) = @_;
            require PVE::HA::Config;
            require PVE::Notify;
            PVE::Cluster::cfs_update();
            my $status = PVE::HA::Config::read_manager_status();
            my ($nodes, $guests) = @$status{qw(node_status service_status)};
            my %data = (
                %{ PVE::Notify::common_template_data() },
                'failed-node' => $node, 'master-node' => $status->{master_node}, 'is-success' => 1,
                'fence-prefix' => 'SUCCEED', 'fence-status' => $log, 'fence-timestamp' => time(),
                nodes => [map { { node => $_, status => $nodes->{$_} } } sort keys %$nodes],
                resources => [map { { %{ $guests->{$_} }, resource => $_ } } sort keys %$guests],
            );
            PVE::Notify::error('fencing', \%data, { type => 'fencing', hostname => $node });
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
        var error = done.IsFailure ? done.Text : "";
        _pending.Writer.TryWrite([TypePrefix + done.Kind.ToString().ToLowerInvariant(), id, log, error]);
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
            await cluster.RunAsync(new(cluster.Host.Perl, [.. arguments], Timeout), stop)
                .ConfigureAwait(false);
        }
    }

    private async Task<bool> IsIdleAsync() =>
        await cluster.TryRecentAsync().ConfigureAwait(false) is { IsQuorate: true }
        && !ProxmoxTask.All(cluster.Host).Any(task => task is { IsStart: true, IsRunning: true });
}
