using System.Collections.Immutable;
using System.Globalization;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using AkkaHa.Cluster.Downing;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Node;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Network;
using AkkaHa.Simulation.Persistence;
using Config = Akka.Configuration.Config;
using ConfigurationFactory = Akka.Configuration.ConfigurationFactory;

namespace AkkaHa.Simulation.World;

/// <summary>
/// The nodes' real configuration, read by the real reader, with the simulated journal in place of the database.
/// </summary>
internal sealed class WorldConfiguration
{
    private const int Port = 4400;

    private readonly SortedDictionary<NodeName, (NodeSettings Settings, Config Akka)> _nodes = [];
    private readonly SortedDictionary<NodeName, FeatureLevel> _levels = [];
    private readonly WorldSettings _world;
    private ImmutableSortedSet<NodeName> _withoutCrm = [];

    public WorldConfiguration(WorldSettings world)
    {
        // Sorts n10 after n9, not before n2.
        var voters = world.Nodes.OrderByDescending(world.Arbiters.Contains).ThenBy(n => n.Value.Length).ThenBy(n => n)
            .Take(Configuration.MaxVoters).ToHashSet();
        string VoteSettings(NodeName n) => world.Live is null
            ? $", votes = {(voters.Contains(n) ? 1 : 0)}{(world.Arbiters.Contains(n) ? ", role = arbiter" : "")}"
            : "";
        var zones = world.Nodes.OrderBy(n => n.Value.Length).ThenBy(n => n).Zip(world.Zones).ToDictionary();
        string Zone(NodeName n) => zones.TryGetValue(n, out var zone) ? $", zone = {zone}" : "";
        var nodes = string.Join('\n', world.Nodes.Select(n => string.Create(
            CultureInfo.InvariantCulture, $"{n} {{ address = \"{n}:{Port}\"{VoteSettings(n)}{Zone(n)} }}")));
        (_world, SharedText) = (world, $"akkaha.nodes {{\n{nodes}\n}}\n");
        var plugins = Plugins(world);
        foreach (var name in world.Nodes)
        {
            var own = HoconConfigurationFactory.ParseString(NodeText(name, SharedText));
            var settings = SettingsReader.Read(world.Live is null ? own : own.WithFallback(world.Live), "the simulation");
            var akka = plugins.WithFallback(Engine).WithFallback(AkkaConfiguration.Of(settings));
            _nodes[name] = (settings, akka.WithFallback(References));
        }
    }

    /// <summary>Runs actor systems on the simulation's loop and network.</summary>
    public static Config Engine { get; } = ConfigurationFactory.ParseString($$"""
        akka {
          scheduler.implementation = {{Class<LoopScheduler>()}}
          actor {
            provider = {{Class<SimulatedActorRefProvider>()}}
            serializers.signpost = {{Class<SignpostSerializer>()}}
            serialization-bindings { {{Class<Shortcut.Signpost>()}} = signpost }
            default-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            internal-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            default-blocking-io-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
          }
          remote {
            default-remote-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            backoff-remote-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            dot-netty.tcp.transport-class = {{Class<SimulatedTransport>()}}
          }
          persistence.dispatchers {
            default-plugin-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            default-replay-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
            default-stream-dispatcher.executor = {{Class<LoopExecutorConfigurator>()}}
          }
        }
        """);

    /// <summary>
    /// The reference configurations that Akka.NET's modules would add when they start, the last module first. They are
    /// added up front, because each addition makes the system recreate all its serializers.
    /// </summary>
    private static Config References { get; } = ClusterClientReceptionist.DefaultConfig()
        .WithFallback(DistributedPubSub.DefaultConfig())
        .WithFallback(ClusterSingleton.DefaultConfig())
        .WithFallback(Akka.Persistence.Persistence.DefaultConfig())
        .WithFallback(ConfigurationFactory.FromResource<Akka.Cluster.Cluster>("Akka.Cluster.Configuration.Cluster.conf"))
        .WithFallback(ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));

    public string SharedText { get; }

    public string NodeText(NodeName name, string shared) => $$"""
        {{_world.BaseConfiguration}}
        {{shared}}
        akkaha {
          node = {{name}}
          data-directory = /nowhere
          alerts.command = ["/bin/true"]
          # Hosts boot within some seconds here.
          timing.boot-grace = 20s
          host.guest-memory = {{_world.MemoryOf.GetValueOrDefault(name, _world.MemoryMib).ToString(CultureInfo.InvariantCulture)}}MiB
          {{_world.NodeConfiguration}}
        }
        """;

    public NodeSettings SettingsOf(NodeName node) => _nodes[node].Settings;

    public Config Of(NodeName node)
    {
        var (settings, akka) = _nodes[node];
        if (!_withoutCrm.Contains(node) && !_levels.ContainsKey(node))
            return akka;
        var roles = AkkaConfiguration.Roles(settings.Self, _levels.GetValueOrDefault(node, FeatureLevel.Current))
            .Where(role => role != ResolverActor.CrmRole || !_withoutCrm.Contains(node));
        return ConfigurationFactory.ParseString($"akka.cluster.roles = [{string.Join(", ", roles)}]").WithFallback(akka);
    }

    /// <summary>Sets the feature level that a node announces, from the daemon's next start.</summary>
    public void SetLevel(NodeName node, FeatureLevel level) => _levels[node] = level;

    /// <summary>Sets whether the CRM may run on a node, from the daemon's next start.</summary>
    public void SetCrm(NodeName node, bool isAllowed) => _withoutCrm = isAllowed ? _withoutCrm.Remove(node) : _withoutCrm.Add(node);

    private static Config Plugins(WorldSettings world) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{world.ActorLogLevel ?? "OFF"}}
          stdout-loglevel = OFF
          loggers = [{{(world.ActorLogLevel is null ? "" : $"\"{typeof(TraceLogger).FullName}, AkkaHa.Simulation\"")}}]
          # Only external clients need this gossip, to find gateways. The simulation has no such clients.
          cluster.pub-sub.gossip-interval = 10s
          persistence {
            journal {
              plugin = "akka.persistence.journal.simulated"
              simulated {
                class = {{Class<SimulatedJournal>()}}
                plugin-dispatcher = "akka.actor.default-dispatcher"
              }
            }
            snapshot-store {
              plugin = "akka.persistence.snapshot-store.simulated"
              simulated {
                class = {{Class<SimulatedSnapshotStore>()}}
                plugin-dispatcher = "akka.actor.default-dispatcher"
              }
            }
          }
        }
        """);

    private static string Class<T>() => $"\"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}\"";
}
