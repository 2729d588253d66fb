using System.Collections.Immutable;

namespace AkkaHa.Lab.Drills.Soak;

/// <summary>
/// The acknowledged commands, which must be in effect once the cluster has settled. An unanswered command may or may
/// not take effect, even after a later command.
/// </summary>
internal sealed class AcknowledgedCommands
{
    private readonly SortedDictionary<string, string> _acknowledged = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ImmutableHashSet<string>> _unanswered = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    public IEnumerable<string> Subjects => _acknowledged.Keys;

    public void Acknowledge(string subject, string value)
    {
        _acknowledged[subject] = value;
        Count++;
    }

    public void RecordUnanswered(string subject, string value) =>
        _unanswered[subject] = _unanswered.GetValueOrDefault(subject, []).Add(value);

    /// <summary>
    /// Describes a mismatch with the acknowledged value; null if there is none. The found value becomes the expected
    /// one.
    /// </summary>
    public string? Compare(string subject, string found)
    {
        var wanted = _acknowledged[subject];
        var unanswered = _unanswered.GetValueOrDefault(subject, []);
        _acknowledged[subject] = found;
        _unanswered.Remove(subject);
        return found == wanted || unanswered.Contains(found) ? null : $"{subject} is {found}, but {wanted} was acknowledged";
    }
}
