namespace AkkaHa.Core.Model;

/// <summary>
/// An invariant is broken, by a bug or by a disk that returned stale data. The code must stop acting on that state:
/// never catch this exception to continue.
/// </summary>
internal sealed class InvariantViolation : Exception
{
    [ThreadStatic]
    private static Action<string>? _observer;

    /// <summary>Creates the exception from a sentence that says what was found and what should have held.</summary>
    public InvariantViolation(string sentence)
        : base(sentence) => _observer?.Invoke(sentence);

    /// <summary>
    /// Reports every violation on this thread, which is one simulated run, to the simulation. Supervision would hide
    /// them otherwise.
    /// </summary>
    internal static void ObserveWith(Action<string>? observer) => _observer = observer;
}
