using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Asks Proxmox which storages of unknown types are shared. A plugin can say so in its code alone.</summary>
internal sealed class PluginStorages(ProxmoxHost host, IToolRunner tools, TimeProvider time)
{
    private const string Script = """
        use PVE::Cluster;
        use PVE::Storage;
        PVE::Cluster::cfs_update();
        my $all = PVE::Storage::config()->{ids};
        print "$_\n" for grep { $all->{$_}{shared} } keys %$all;
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // A plugin may be installed after its storage has appeared in the cluster's file.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private string _question = "";
    private long _askedAt;
    private Task _firstAnswer = Task.CompletedTask;
    private volatile string[] _shared = [];
    private volatile bool _hasFailed;

    /// <summary>The view with these storages marked as shared. Only a new storage makes it wait for Proxmox.</summary>
    public async Task<ProxmoxView> CompleteAsync(ProxmoxView view)
    {
        var unknown = view.Storages.Values.Where(storage => storage.IsOfUnknownType).ToList();
        if (unknown.Count == 0)
            return view;
        await KnowAsync(string.Join(' ', unknown.Select(s => $"{s.Type}:{s.Name}"))).ConfigureAwait(false);
        var storages = view.Storages.ToDictionary();
        foreach (var storage in unknown.Where(storage => _shared.Contains(storage.Name)))
            storages[storage.Name] = storage with { Properties = storage.Properties.SetItem("shared", "1") };
        return view with { Storages = storages };
    }

    private Task KnowAsync(string question)
    {
        lock (_lock)
        {
            if (question != _question)
                (_question, _firstAnswer) = (question, AskAsync());
            else if (time.GetElapsedTime(_askedAt) >= (_hasFailed ? RetryPause : MaxAge))
                _ = AskAsync();
            return _firstAnswer;
        }
    }

    // Without an answer the last one stands, and a storage that was never in one binds its guests to their node.
    private async Task AskAsync()
    {
        _askedAt = time.GetTimestamp();
        var answer = await tools.AskAsync(host.Perl, ["-e", Script], Timeout).ConfigureAwait(false);
        _hasFailed = answer.Problem is not null;
        if (!_hasFailed)
            _shared = answer.Output.Split('\n');
    }
}
