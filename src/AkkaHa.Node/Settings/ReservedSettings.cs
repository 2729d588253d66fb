namespace AkkaHa.Node.Settings;

/// <summary>The Akka.NET settings that a node's file may not change, because the guarantees depend on them.</summary>
internal static class ReservedSettings
{
    // '*' matches any one key. Everything below a path is reserved too.
    private static readonly (string Reason, string[] Paths)[] _table =
    [
        ("a node is always a member of its cluster", ["akka.actor.provider"]),
        ("a failed service must restart with a clean state", ["akka.actor.guardian-supervisor-strategy"]),
        ("AkkaHa decides where its actors run", ["akka.actor.deployment"]),
        ("node-local messages are not serializable",
            ["akka.actor.serialize-messages", "akka.actor.serialize-creators"]),
        ("nodes accept a fixed list of messages; another serializer could let anyone who reaches the port "
            + "instantiate arbitrary types", [
            "akka.actor.serializers", "akka.actor.serialization-bindings", "akka.actor.serialization-identifiers",
            "akka.actor.serialization-settings"]),
        ("another mailbox could drop or reorder guest commands", [
            "akka.actor.default-mailbox", "akka.actor.mailbox", "akka.actor.*.mailbox-type", "akka.actor.*.mailbox-requirement"]),
        ("heartbeats and leases are timed by it", ["akka.scheduler", "akka.cluster.scheduler"]),
        ("the daemon's shutdown order prevents guest outages and fencing",
            ["akka.coordinated-shutdown", "akka.cluster.run-coordinated-shutdown-when-down"]),

        ("akkaha.nodes sets the listen addresses", [
            "akka.remote.dot-netty.tcp.hostname", "akka.remote.dot-netty.tcp.public-hostname",
            "akka.remote.dot-netty.tcp.port", "akka.remote.dot-netty.tcp.public-port"]),
        ("akkaha.tls controls who may connect to a node", [
            "akka.remote.dot-netty.tcp.enable-ssl", "akka.remote.dot-netty.tcp.ssl", "akka.remote.dot-netty.tcp.tls"]),
        ("all nodes and operators must use the same transport, as configured by akkaha.nodes and akkaha.tls", [
            "akka.remote.enabled-transports", "akka.remote.adapters", "akka.remote.dot-netty.tcp.applied-adapters",
            "akka.remote.dot-netty.tcp.transport-class", "akka.remote.dot-netty.tcp.transport-protocol",
            "akka.remote.dot-netty.tcp.byte-order", "akka.remote.dot-netty.tcp.enable-backwards-compatibility"]),
        ("a delayed connection could receive messages meant for a restarted node",
            ["akka.remote.dot-netty.tcp.dial-timeout"]),
        ("a snapshot of the cluster's state must fit into one message", ["akka.remote.dot-netty.tcp.maximum-frame-size"]),
        ("nodes and operators reach services by their paths", [
            "akka.remote.untrusted-mode", "akka.cluster.client.receptionist.name",
            "akka.cluster.client.receptionist.role", "akka.cluster.pub-sub.name", "akka.cluster.pub-sub.role"]),

        ("a cluster is formed by a majority of the votes in akkaha.nodes, never by a seed node", [
            "akka.cluster.seed-nodes", "akka.cluster.seed-node-timeout",
            "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes", "akka.cluster.min-nr-of-members",
            "akka.cluster.role"]),
        ("a restarted daemon must rejoin before its node is declared lost",
            ["akka.cluster.retry-unsuccessful-join-after"]),
        ("a node's roles follow from its votes in akkaha.nodes", ["akka.cluster.roles"]),
        ("a member counts only once all others have seen it", ["akka.cluster.allow-weakly-up-members"]),
        ("akkaha.quorum.resolver and akkaha.timing.stable-after control which members are downed, and when", [
            "akka.cluster.downing-provider-class", "akka.cluster.auto-down-unreachable-after",
            "akka.cluster.down-removal-margin", "akka.cluster.split-brain-resolver.active-strategy",
            "akka.cluster.split-brain-resolver.stable-after", "akka.cluster.split-brain-resolver.down-all-when-unstable",
            "akka.cluster.split-brain-resolver.static-quorum", "akka.cluster.split-brain-resolver.*.role",
            "akka.cluster.split-brain-resolver.lease-majority.lease-implementation"]),
        ("akkaha.timing controls failure detection, and its values are validated together", [
            "akka.cluster.failure-detector", "akka.cluster.gossip-interval", "akka.cluster.leader-actions-interval",
            "akka.cluster.unreachable-nodes-reaper-interval", "akka.cluster.periodic-tasks-initial-delay",
            "akka.remote.retry-gate-closed-for"]),
        ("it decides where the CRM runs, and every node must find it", ["akka.cluster.singleton", "akka.cluster.singleton-proxy"]),

        ("the state log is stored in akkaha.data-directory, and acknowledged entries must be durable",
            ["akka.persistence"]),
    ];

    private static readonly (string[] Keys, string Reason)[] _reserved =
        [.. _table.SelectMany(row => row.Paths.Select(path => (path.Split('.'), row.Reason)))];

    /// <summary>Why the path is reserved; null if it is not.</summary>
    public static string? ReasonAgainst(IReadOnlyList<string> path) =>
        _reserved.FirstOrDefault(r =>
            r.Keys.Length <= path.Count && r.Keys.Index().All(k => k.Item == "*" || k.Item == path[k.Index])).Reason;

    public static IEnumerable<string> Paths => _table.SelectMany(row => row.Paths);
}
