using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Ends the recovery time of a guest: its health check has passed.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Session">The session that reported it.</param>
/// <param name="At">When the CRM received the report, on its wall clock.</param>
internal sealed record ConfirmHealthy(ResourceId Id, Session Session, DateTimeOffset At) : LogCommand;
