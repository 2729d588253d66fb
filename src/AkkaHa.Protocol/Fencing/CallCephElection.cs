namespace AkkaHa.Protocol.Fencing;

/// <summary>The CRM asks a node to have its Ceph monitor call an election, because another monitor is off.</summary>
internal sealed record CallCephElection(string DeadMonitor);
