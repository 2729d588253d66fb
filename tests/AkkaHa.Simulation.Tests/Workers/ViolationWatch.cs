using AkkaHa.Simulation.Oracles;

namespace AkkaHa.Simulation.Tests.Workers;

/// <summary>Collects the violations of all worlds, until it is disposed or another watch takes over.</summary>
internal sealed class ViolationWatch : IDisposable
{
    private readonly Action<Violation>? _outer = OracleBoard.OnViolation;

    public ViolationWatch() => OracleBoard.OnViolation = Seen.Add;

    public List<Violation> Seen { get; } = [];

    /// <summary>Declares that the test provokes violations. Until this is disposed, they do not fail it.</summary>
    public static ViolationWatch Expect() => new();

    public void Dispose() => OracleBoard.OnViolation = _outer;
}
