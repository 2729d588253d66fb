using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Protocol.Fencing;

/// <summary>The CRM tells every node that a Ceph monitor is off, and one of them to have the election called.</summary>
internal sealed record CephMonitorLost(CephIdentity Monitor, bool CallsElection);
