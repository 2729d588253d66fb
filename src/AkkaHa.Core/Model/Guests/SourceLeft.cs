namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// The source of a migration notifies its target that the whole guest has arrived, and that the source's copy can
/// never run again. The target resumes the guest at once, so the downtime includes no commit. If the message is lost,
/// the CRM orders the resume after the hand-over is committed.
/// </summary>
/// <param name="Session">The target's session.</param>
/// <param name="Id">The resource.</param>
/// <param name="Token">The token of the migration. Any later order to the target makes the message void.</param>
internal sealed record SourceLeft(Session Session, ResourceId Id, Token Token);
