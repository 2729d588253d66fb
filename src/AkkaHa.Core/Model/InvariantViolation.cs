namespace AkkaHa.Core.Model;

/// <summary>
/// An invariant is broken, by a bug or by a disk that returned stale data. The code must stop acting on that state:
/// never catch this exception to continue.
/// </summary>
internal sealed class InvariantViolation : Exception
{
    [ThreadStatic]
    private static Action<string>? _witness;

    /// <summary>Creates the exception from a sentence that says what was found and what should have held.</summary>
    public InvariantViolation(string sentence)
        : base(sentence) => _witness?.Invoke(sentence);

    /// <summary>
    /// Reports every violation on this thread, which is one simulated run, to the simulation. Supervision would hide
    /// them otherwise.
    /// </summary>
    internal static void WitnessedBy(Action<string>? witness) => _witness = witness;
}
