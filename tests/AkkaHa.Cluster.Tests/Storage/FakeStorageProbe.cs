using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Tests.Storage;

/// <summary>A storage probe that the test controls. A hung one never answers.</summary>
internal sealed class FakeStorageProbe(string name, bool isShared = true) : IStorageProbe
{
    private volatile bool _fails;
    private volatile bool _hangs;
    private volatile bool _cannotBegin;
    private int _probes;

    public StorageDefinition Storage { get; } = new(name, StorageType.Dir, "/mnt/" + name, isShared);

    public bool Fails { set => _fails = value; }

    public bool Hangs { set => _hangs = value; }

    /// <summary>The node cannot start a process for the probe.</summary>
    public bool CannotBegin { set => _cannotBegin = value; }

    public int Probes => Volatile.Read(ref _probes);

    public Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _probes);
        if (_hangs)
            return new TaskCompletionSource<ProbeResult>().Task;
        if (_cannotBegin)
            return Task.FromException<ProbeResult>(new System.ComponentModel.Win32Exception("'/bin/sh' could not be started"));
        return Task.FromResult(_fails
            ? new ProbeResult(false, TimeSpan.Zero, $"{name} failed: Input/output error")
            : new ProbeResult(true, TimeSpan.FromMilliseconds(3), null, 1000, 250));
    }
}
