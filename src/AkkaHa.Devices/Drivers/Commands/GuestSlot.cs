using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>How many consecutive status calls gave no usable answer, and the problem of the first.</summary>
internal sealed record StatusFailures(int Count, string Problem);

/// <summary>The monotonic time at which the instance of a start was reported as running.</summary>
internal sealed record Sighting(Token Token, long At);

/// <summary>
/// The driver's state of one guest, with a lock that allows one call at a time. A kill can abort a start in progress.
/// </summary>
internal sealed class GuestSlot : IDisposable
{
    private readonly SemaphoreSlim _free = new(1, 1);
    private volatile CancellationTokenSource? _start;
    private volatile bool _runs;
    private volatile bool _isStuck;

    /// <summary>Whether the guest was seen running, so that its exit must be reported.</summary>
    public bool Runs
    {
        get => _runs;
        set => _runs = value;
    }

    /// <summary>Whether it no longer runs, but its remains could not be killed.</summary>
    public bool IsStuck
    {
        get => _isStuck;
        set => _isStuck = value;
    }

    /// <summary>Null unless the last status call has found it running.</summary>
    public Sighting? SeenRunning { get; set; }

    /// <summary>Null while its status calls succeed.</summary>
    public StatusFailures? Failures { get; set; }

    /// <summary>Whether this daemon created the guest's record, and so knows the progress of its start.</summary>
    public bool IsOwn { get; set; }

    /// <summary>Whether its command has ever given this daemon a usable status.</summary>
    public bool WasInstalled { get; set; }

    public bool IsStarting => _start is not null;

    public Task TakeAsync(CancellationToken cancellationToken) => _free.WaitAsync(cancellationToken);

    public bool TryTake() => _free.Wait(0);

    /// <summary>Begins a start that <see cref="AbortStart"/> can abort. The caller must hold the lock.</summary>
    public CancellationToken BeginStart(CancellationToken cancellationToken)
    {
        var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _start = start;
        return start.Token;
    }

    /// <summary>Whether the record of a start is written but its command has not been called yet.</summary>
    public bool IsPrepared { get; set; }

    /// <summary>Whether this daemon has not called the start command yet, or the command reported a failure.</summary>
    public bool IsUnstarted { get; set; }

    /// <summary>Whether this daemon's start command ended before libvirt answered it.</summary>
    public bool IsLeftToLibvirt { get; set; }

    /// <summary>Whether libvirt's answer to a finished start command was still missing at the last listing.</summary>
    public bool AwaitsLibvirt { get; set; }

    /// <summary>The token of the start whose guest was seen running before that start had succeeded.</summary>
    public Token? CameUp { get; set; }

    /// <summary>
    /// The monotonic time at which this daemon first saw its start unanswered in the <see cref="LibvirtCallLog"/>.
    /// </summary>
    public long? UnansweredSince { get; set; }

    public void AbortStart() => _start?.Cancel();

    /// <summary>Releases the lock.</summary>
    public void Dispose()
    {
        _start = null;
        _free.Release();
    }
}
