using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>Two nodes of a stand-in for Proxmox, over real QEMU without image locks.</summary>
public abstract class StandInCluster : IAsyncLifetime, IDisposable
{
    private protected static readonly ResourceId _vm = StandInNode.Vm.Id;
    private protected static readonly ResourceId _ct = StandInNode.Container.Id;

    private protected readonly TempFolder _folder = new();
    private protected StandInNode _a = null!;
    private protected StandInNode _b = null!;
    private ChildProcess _pmxcfs = null!;

    private protected CanaryState? Written => CanaryDisk.Read(_folder["disk"]).State;

    public async Task InitializeAsync()
    {
        CanaryDisk.Create(_folder["disk"]);
        string[] arguments = [Path.Combine(AppContext.BaseDirectory, "Assets", "proxmox.py"), _folder.Path];
        _pmxcfs = ChildProcess.Start(new("python3", arguments));
        await Until(() => File.Exists(_folder["b/etc/pve/.vmlist"]));
        (_a, _b) = (new(_folder.Path, "a"), new(_folder.Path, "b"));
    }

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
        await _pmxcfs.Process.KillAndWaitAsync(StandInNode.Timeout, TimeProvider.System);
    }

    public void Dispose()
    {
        _pmxcfs.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Takes a node out of corosync, and tells the other what the cluster has proven about it.</summary>
    private protected async Task Fail(string name, HostState proven, string flag = "offline")
    {
        var survivor = name == "a" ? _b : _a;
        _folder.Write($"{name}/{flag}", "");
        await Until(() => !ProxmoxView.Read(survivor.Host).Online.ContainsKey(name));
        survivor.Platform.Know(new FenceEvidence(new Dictionary<NodeName, HostState> { [new(name)] = proven }, []));
    }

    private protected ProxmoxConfig Config(ResourceId id) => ProxmoxView.Read(_b.Host).Guests[id];

    private protected async Task Boot(StandInNode? node = null, string name = "a")
    {
        var boots = Written?.Boots ?? 0;
        var started = await (node ?? _a).Start();
        Assert.True(started.Runs, started.Detail);
        await Until(() => Written is { } state && state.Boots > boots && state.Writer == name);
    }

    private protected static Task Until(Func<bool> condition) => Until(() => Task.FromResult(condition()));

    private protected static async Task Until(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(StandInNode.Timeout);
        while (!await condition())
            await Task.Delay(50, timeout.Token);
    }
}
