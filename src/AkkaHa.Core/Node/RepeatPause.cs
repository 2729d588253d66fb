namespace AkkaHa.Core.Node;

/// <summary>Keeps a node from repeating a decision at once. Two nodes that disagree would flood the log.</summary>
/// <param name="pause">The time before the same decision is made again.</param>
internal sealed class RepeatPause(TimeSpan pause)
{
    private object? _last;
    private TimeSpan _madeAt;

    public bool Holds(object decision, TimeSpan now) => decision.Equals(_last) && now - _madeAt < pause;

    public void Note(object decision, TimeSpan now) => (_last, _madeAt) = (decision, now);
}
