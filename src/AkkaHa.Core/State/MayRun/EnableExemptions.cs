using AkkaHa.Core.Log;

namespace AkkaHa.Core.State;

/// <summary>
/// From this entry on, a host on which no manual start is possible does not join may-run on suspicion. Replicas must
/// agree, and 0.1.0 exempts no host, so it is proposed only once all nodes are upgraded.
/// It voids the start guards' acknowledgements, which replicas of that release have dropped.
/// </summary>
internal sealed record EnableExemptions : LogCommand;
