namespace AkkaHa.Simulation.Engine;

/// <summary>Actors or timers keep each other busy, so that virtual time cannot advance.</summary>
internal sealed class LivelockException : InvalidOperationException
{
    public LivelockException(int steps, TimeSpan elapsed)
        : base($"{steps} steps were made at {elapsed} without time passing: something keeps itself busy for ever.")
    {
    }
}
