using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Health;

/// <summary>From the LRM to a resource actor: sets the guest's health check, or removes it if null.</summary>
internal sealed record SetHealthCheck(HealthCheck? Check);

/// <summary>A guest passed its first check since it was started or reset, or it cannot be checked.</summary>
internal sealed record GuestReady(int Process);

/// <summary>A guest is hung. If <c>GivesUp</c> is set it must be stopped on this node, otherwise reset.</summary>
internal sealed record GuestHangs(int Process, bool GivesUp, string Reason);
