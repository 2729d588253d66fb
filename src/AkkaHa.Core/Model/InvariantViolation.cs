namespace AkkaHa.Core.Model;

/// <summary>
/// Something that can never be true was found true: a fault of the program or of a disk that gave back old data. Whoever meets it
/// must stop acting on that state; it is never caught to go on.
/// </summary>
internal sealed class InvariantViolation : Exception
{
    [ThreadStatic]
    private static Action<string>? _witness;

    /// <summary>A mistake was found.</summary>
    /// <param name="sentence">What was found, about whom, and what should have held.</param>
    public InvariantViolation(string sentence)
        : base(sentence) => _witness?.Invoke(sentence);

    /// <summary>Tells the simulation of every violation on this thread, which is one simulated run: supervision hides them in a real node.</summary>
    internal static void WitnessedBy(Action<string>? witness) => _witness = witness;
}
