using System.Collections.Immutable;
using AkkaHa.Core.Membership;

namespace AkkaHa.Protocol.Downing;

/// <summary>
/// Sent between resolvers: a member's own report and, while links are down, the reports it has from other members. Each
/// carries its age at the time of sending.
/// </summary>
internal sealed record MemberReports(ImmutableList<DatedReport> Reports);
