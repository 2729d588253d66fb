using System.Collections.Immutable;

namespace AkkaHa.Lab.Drills.Soak;

/// <summary>
/// The acknowledged commands, which must be in effect once the cluster has settled. An unanswered command may or may
/// not take effect, even after a later command.
/// </summary>
internal sealed class AcknowledgedCommands
{
    private readonly SortedDictionary<string, string> _done = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ImmutableHashSet<string>> _unsure = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    /// <summary>The subjects that have an acknowledged value.</summary>
    public IEnumerable<string> Subjects => _done.Keys;

    public void Acknowledge(string subject, string value)
    {
        _done[subject] = value;
        Count++;
    }

    public void Doubt(string subject, string value) =>
        _unsure[subject] = _unsure.GetValueOrDefault(subject, []).Add(value);

    /// <summary>
    /// Describes a mismatch with the acknowledged value; null if there is none. The found value becomes the expected
    /// one.
    /// </summary>
    public string? Compare(string subject, string found)
    {
        var wanted = _done[subject];
        var unsure = _unsure.GetValueOrDefault(subject, []);
        _done[subject] = found;
        _unsure.Remove(subject);
        return found == wanted || unsure.Contains(found) ? null : $"{subject} is {found}, but {wanted} was acknowledged";
    }
}
