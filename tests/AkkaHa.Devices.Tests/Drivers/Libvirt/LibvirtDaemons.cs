using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>
/// The real libvirt, with one daemon per test node. Each has private directories under <c>/run</c>, <c>/var</c> and
/// <c>/etc</c> in a mount namespace, which needs root. The host's own libvirt is not touched.
/// </summary>
public sealed class LibvirtDaemons : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, ChildProcess> _daemons = [];

    /// <summary>The connection to a node's daemon, which is started if it does not run.</summary>
    public string UriOf(string node)
    {
        var folder = _folder[node];
        if (!_daemons.ContainsKey(node))
        {
            Directory.CreateDirectory(folder);
            var log = ChildStream.AppendTo(Path.Combine(folder, "log"));
            _daemons[node] = ChildProcess.Start(new ChildOptions("unshare", ["--mount", "sh", Path.Combine(AppContext.BaseDirectory, "libvirtd.sh"), folder]) { Output = log, Error = log });
        }

        return $"qemu+unix:///system?socket={folder}/libvirt-sock";
    }

    /// <summary>Sets the shell commands that run before a node's daemon starts, and returns its directory.</summary>
    public string Prepare(string node, string script)
    {
        Directory.CreateDirectory(_folder[node]);
        File.WriteAllText(_folder[$"{node}/prepare"], script);
        return _folder[node];
    }

    /// <summary>The process of a node's daemon.</summary>
    public int ProcessOf(string node) => _daemons[node].Process.Id;

    /// <summary>Waits until a node's daemon answers.</summary>
    public async Task ReadyAsync(string node)
    {
        var uri = UriOf(node);
        await Real.EventuallyAsync(
            () => Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", uri, "version"], Real.Patience)),
            result => result.Succeeded || _daemons[node].Process.HasExited,
            $"the answer of libvirt, whose log says: {File.ReadAllText(Path.Combine(_folder[node], "log"))}");
        Assert.False(_daemons[node].Process.HasExited, File.ReadAllText(Path.Combine(_folder[node], "log")));
    }

    /// <summary>Kills a node's daemon, and starts one with empty directories on the same socket.</summary>
    public async Task RestartAsync(string node, Func<Task>? meanwhile = null)
    {
        _daemons.Remove(node, out var old);
        using (old)
        {
            old!.Process.Kill();
            await old.Process.Exited.WaitAsync(Real.Patience);
        }

        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        await ReadyAsync(node);
    }

    /// <summary>
    /// Kills what a test has left on a node. A driver does not know a manually created domain until it has listed it.
    /// </summary>
    public async Task EmptyAsync(string node, string domain)
    {
        Task<ToolResult> VirshAsync(params string[] arguments) => Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", UriOf(node), .. arguments], Real.Patience));

        await Real.EventuallyAsync(
            async () =>
            {
                await VirshAsync("destroy", domain);
                return await VirshAsync("list", "--name");
            },
            listed => listed.Succeeded && !listed.Output.Split('\n').Contains(domain),
            $"the end of {domain} on {node}");
    }

    public void Dispose()
    {
        foreach (var daemon in _daemons.Values)
        {
            daemon.Process.Kill();
            daemon.Dispose();
        }

        _folder.Dispose();
    }
}

/// <summary>Tests with libvirt guests run one at a time, because they share one process table.</summary>
[CollectionDefinition(Name)]
public sealed class LibvirtCollection : ICollectionFixture<LibvirtDaemons>
{
    public const string Name = SlowFirstOrderer.Slow + "libvirt";
}
