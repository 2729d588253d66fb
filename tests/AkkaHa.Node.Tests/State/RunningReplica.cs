using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.State;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

/// <summary>A real replica on a real file, led by the test.</summary>
internal sealed class RunningReplica : IAsyncDisposable
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _system;
    private readonly Props _props;
    private readonly string _file;
    private IActorRef _replica;

    private RunningReplica(ActorSystem system, Props props, string file) =>
        (_system, _props, _replica, _file) = (system, props, system.ActorOf(props), file);

    public static RunningReplica On(string file, NodeName self, LogSettings? log = null)
    {
        var files = new JournalFiles(file, _ => { });
        Assert.Null(files.Open());
        var node = Context(self, log ?? LogSettings.Default) with { Journal = files };
        return new(StateJournal.StartLocalSystem(files), new NodeProps(node).Replica(ActorRefs.Nobody), file);
    }

    public void Tell(object message) => _replica.Tell(message);

    /// <summary>Waits for the replica to stop itself, and starts it again as its supervisor would.</summary>
    public async Task RestartsAfter(Action cause)
    {
        cause();
        await _replica.WatchAsync().WaitAsync(_patience);
        _replica = _system.ActorOf(_props);
    }

    public Task<T> Ask<T>(object message) => _replica.Ask<T>(message, _patience);

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _system.Dispose();
        // Only for this file: other tests have their own files open.
        using var connection = new SqliteConnection($"Data Source={_file}");
        SqliteConnection.ClearPool(connection);
    }

    private static NodeContext Context(NodeName self, LogSettings log)
    {
        var boot = new Boot(self, new BootId("boot"));
        var vmHost = new VmHost(new NoHypervisor(self), TimeProvider.System);
        return new NodeContext
        {
            Self = self,
            Nodes = ImmutableSortedDictionary<NodeName, Address>.Empty.Add(self, new Address("akka.tcp", "akkaha", "127.0.0.1", 4400)),
            Voters = [self],
            Log = log,
            NewSession = () => new Session(boot, 1),
            Identity = "machine",
            MemoryMib = 1,
            VmHost = vmHost,
            LeaseGuard = new LeaseGuard(boot, LeaseTerms.None, vmHost, new LeaseFile(Path.GetTempPath()), null, HostClock.BootTime, TimeProvider.System, _ => { }),
            BootTime = HostClock.BootTime,
            Hypervisor = "none",
            FenceLevels = ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>.Empty,
            NewUuid = Guid.NewGuid,
            NewEpochUid = () => 1,
        };
    }
}
