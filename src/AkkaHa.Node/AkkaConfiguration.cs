using System.Globalization;
using Akka.Configuration;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Remoting;
using AkkaHa.Node.Scheduling;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Protocol;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Node;

/// <summary>Builds the actor system's configuration from a node's settings.</summary>
internal static class AkkaConfiguration
{
    public const string SystemName = "akkaha";

    // The file takes precedence. Reserved settings were already rejected when it was read.
    public static Config Of(NodeSettings settings) => settings.OwnAkka.WithFallback(Defaults(settings));

    private static Config Defaults(NodeSettings settings)
    {
        return ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = {{settings.LogLevel}}
              stdout-loglevel = {{settings.LogLevel}}
              loggers = [{{Quoted(LoggerBridge.ClassName)}}]
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              actor.provider = cluster
              scheduler.implementation = {{Quoted(SleepingScheduler.ClassName)}}
              remote {
                retry-gate-closed-for = {{Time(settings.Timing.HeartbeatInterval)}}
                # Acknowledgements piggyback on heartbeats. Polling for leftover ones wakes each connection twice per timeout.
                system-message-ack-piggyback-timeout = 1s
                # Shorter than Linux's SYN retransmission (1 s). Akka.Remote can dial a removed node twice. A dial that
                # succeeds late also breaks the connection from that node's next actor system (see ConnectionKeeper).
                dot-netty.tcp.dial-timeout = 900ms
              }
              cluster {
                roles = [{{string.Join(", ", Roles(settings.Self, FeatureLevel.Current))}}]
                gossip-interval = {{Time(settings.Timing.GossipInterval)}}
                # A new CRM waits for the leader to remove the old one's member.
                leader-actions-interval = {{Time(settings.Timing.GossipInterval / 2)}}
                unreachable-nodes-reaper-interval = {{Time(settings.Timing.GossipInterval)}}
                periodic-tasks-initial-delay = {{Time(settings.Timing.GossipInterval)}}
                # A node that restarts at once must rejoin before the others declare it lost and fence it.
                retry-unsuccessful-join-after = 500ms
                # The status and the log already report a missing CRM, with the reason.
                singleton-proxy.log-singleton-identification-failure = off
                allow-weakly-up-members = off
                run-coordinated-shutdown-when-down = on
                failure-detector {
                  implementation-class = "Akka.Remote.DeadlineFailureDetector, Akka.Remote"
                  heartbeat-interval = {{Time(settings.Timing.HeartbeatInterval)}}
                  acceptable-heartbeat-pause = {{Time(settings.Timing.AcceptablePause)}}
                  expected-response-after = {{Time(settings.Timing.HeartbeatInterval)}}
                  monitored-by-nr-of-members = {{Number(ConnectedSet.MaxMembers)}}
                }
                downing-provider-class = {{Quoted(UsesVoteMajority(settings) ? VoteMajorityProvider.ClassName : "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster")}}
                split-brain-resolver {
                  active-strategy = {{(UsesVoteMajority(settings) ? "static-quorum" : settings.Quorum.Resolver)}}
                  stable-after = {{Time(settings.Timing.StableAfter)}}
                  down-all-when-unstable = off
                  static-quorum {
                    quorum-size = {{Number(Majorities.Of(settings.Voters.Count))}}
                    role = voter
                  }
                  lease-majority {
                    lease-implementation = "akkaha.lease"
                    role = voter
                  }
                  keep-majority.role = voter
                  keep-oldest.role = voter
                }
              }
              coordinated-shutdown {
                exit-clr = off
                run-by-clr-shutdown-hook = off
                terminate-actor-system = on
                # When nodes leave together, the last one waits for replies that never come.
                phases {
                  cluster-leave.timeout = 3s
                  cluster-exiting.timeout = 3s
                }
              }
            }
            akkaha.lease {
              {{string.Join('\n', settings.Quorum.Lease.Select(s => $"{Quoted(s.Key)} = {Quoted(s.Value)}"))}}
              lease-class = {{Quoted(LeaseClass(settings.Quorum.LeaseClass))}}
            }
            """)
            .WithFallback(RemotingConfiguration.Of(
                settings.Self.Host, settings.Self.Port, settings.Tls, settings.Nodes.Values.SelectMany(n => n.Names)))
            .WithFallback(ConfigurationFactory.ParseString(StateJournal.Plugins))
            .WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration));
    }

    // Accepts the short names, and the class names of the first version.
    private static string LeaseClass(string name) => name switch
    {
        "shared-disk" or "Akka.Coordination.Stores.Disk.SharedDiskLease, Akka.Coordination" =>
            "AkkaHa.Cluster.Downing.SharedLeases.SharedDiskLease, AkkaHa.Cluster",
        "sql" or "Akka.Coordination.Stores.Sql.SqlLease, Akka.Coordination" =>
            "AkkaHa.Cluster.Downing.SharedLeases.SqlLease, AkkaHa.Cluster",
        _ => name,
    };

    private static bool UsesVoteMajority(NodeSettings settings) => settings.Quorum.Resolver == QuorumSettings.VoteMajority;

    public static IEnumerable<string> Roles(PeerSettings self, FeatureLevel level)
    {
        if (self.Votes > 0)
            yield return "voter";
        if (self.Votes > 0 && !self.IsArbiter)
            yield return ResolverActor.CrmRole;
        if (self.IsArbiter)
            yield return "arbiter";
        foreach (var role in LevelRoles.Of(level))
            yield return role;
    }

    private static string Time(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{(long)time.TotalMilliseconds}ms");

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
