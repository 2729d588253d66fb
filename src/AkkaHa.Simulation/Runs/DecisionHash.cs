using System.Globalization;
using AkkaHa.Core.Log;
using AkkaHa.Protocol.Wire.StateLog;
using Google.Protobuf;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// A hash of a run's committed entries and their times. It uses the wire format, so that it does not change when code
/// is renamed or restructured.
/// </summary>
internal sealed class DecisionHash
{
    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    private ulong _hash = FnvOffset;

    public void Add(LogEntry entry, TimeSpan committedAt)
    {
        foreach (var next in entry.ToWire().ToByteArray().Concat(BitConverter.GetBytes(committedAt.Ticks)))
            _hash = (_hash ^ next) * FnvPrime;
    }

    public override string ToString() => _hash.ToString("x16", CultureInfo.InvariantCulture);
}
