using AkkaHa.Core.Log;

namespace AkkaHa.Core.State;

/// <summary>
/// From this entry on, a host on which no manual start is possible does not join may-run on suspicion. Entries before
/// it replay as in 0.1.0, which exempts no host.
/// It voids the start guards' acknowledgements, which replicas of that release have dropped.
/// </summary>
internal sealed record EnableExemptions : LogCommand;
