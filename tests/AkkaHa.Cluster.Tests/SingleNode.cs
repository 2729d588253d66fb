using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.TestSupport;

namespace AkkaHa.Cluster.Tests;

/// <summary>Starts all actors of the node 'a', which is a cluster of its own with a journal in memory.</summary>
internal static class SingleNode
{
    public static ActorSystem Start(string directory, FakeVmHost guests, Func<NodeContext, NodeContext> withDevices)
    {
        File.WriteAllText($"{directory}/node.conf", FormattableString.Invariant($$"""
            akkaha { node = a, data-directory = "{{directory}}", nodes.a.address = "127.0.0.1:{{Ports.Free()}}" }
            """));
        var settings = SettingsReader.ReadFile($"{directory}/node.conf");
        var boot = new Boot(settings.Node, new("boot-1"));
        var levels = ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>.Empty;
        var machine = new NodeHost(
            boot, () => Environment.TickCount64 * 1_000_000, "machine", guests, new FakeLeaseGuard { Boot = boot },
            "fake", levels, Guid.NewGuid, () => 1);
        var context = withDevices(NodeContexts.Of(settings, machine));
        var config = ConfigurationFactory.ParseString("""
            akka { loggers = [], loglevel = OFF, stdout-loglevel = OFF }
            akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            """).WithFallback(AkkaConfiguration.Of(settings));
        var setup = BootstrapSetup.Create().WithConfig(config).And(new NodeSetup(context));
        var system = ActorSystem.Create(AkkaConfiguration.SystemName, setup);
        NodeActors.Start(system, context);
        return system;
    }
}
