namespace AkkaHa.Core.Node;

/// <summary>
/// Decides how much a poll of the definitions does. For some seconds after a change it does everything, because one
/// change leads to others. At rest it asks the CRM and visits the guests only now and then.
/// </summary>
internal sealed record SyncPace(TimeSpan ChangedAt, TimeSpan AskedAt = default, TimeSpan VisitedAt = default)
{
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan VisitInterval = TimeSpan.FromSeconds(10);

    public bool AsksCrm(TimeSpan now) => VisitsGuests(now) || now - AskedAt >= AskInterval;

    public bool VisitsGuests(TimeSpan now) => now - ChangedAt < Aftermath || now - VisitedAt >= VisitInterval;
}
