using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>A fence device that the test controls.</summary>
internal sealed class FakeFenceDevice(string name, ConcurrentQueue<string> calls) : IFenceDevice
{
    public string Name => name;

    public string Kind => "fake";

    public string Means { get; init; } = "fake";

    public bool ProvesOff { get; init; } = true;

    public bool ReadsMachine { get; init; }

    public bool MayBeOutlet { get; init; }

    public FenceVerdict Verdict { get; init; } = FenceVerdict.Verified;

    public PowerState ReadAgain { get; set; } = PowerState.Off;

    /// <summary>Overrides the next reading only; null for no override.</summary>
    public PowerState? ReadNext { get; set; }

    /// <summary>The identity that it reports for its machine.</summary>
    public SystemUuid? Uuid { get; init; }

    public Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default) => Task.FromResult(Uuid);

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        calls.Enqueue($"{name} status");
        var state = ReadNext ?? ReadAgain;
        ReadNext = null;
        return Task.FromResult(new PowerReading(state, $"{name} reads {state}"));
    }

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        calls.Enqueue($"{name} off");
        return Task.FromResult(new FenceOutcome(
            PowerState.Off, Verdict, Verdict == FenceVerdict.Verified && ProvesOff, $"{name}: {Verdict}", TimeSpan.Zero));
    }

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        calls.Enqueue($"{name} on");
        return Task.FromResult(new FenceOutcome(PowerState.On, Verdict, IsProof: false, $"{name}: {Verdict}", TimeSpan.Zero));
    }
}
