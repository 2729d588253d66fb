using System.Diagnostics.CodeAnalysis;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Devices.Host;

/// <summary>Admits starts while the node has a lease. No process can be created behind a closed gate.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token sources have neither a timer nor a wait handle.")]
internal sealed class HostGate(Func<TimeSpan> bootTime)
{
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _starting = [];
    private CancellationTokenSource _closed = new();
    private bool _open;
    private TimeSpan _until;
    private int _closings;
    private bool _leftAlive;

    public bool IsGateOpen => Read(IsOpen);

    /// <summary>Whether the lease has expired without the guests being killed.</summary>
    public bool HasLapsedLease => Read(() => _open && !IsOpen());

    public bool IsClosing => Read(() => _closings > 0);

    public bool Open(TimeSpan until)
    {
        lock (_gate)
        {
            if (_closings > 0 || _leftAlive)
                return false;
            if (!_open)
            {
                _open = true;
                _closed = new CancellationTokenSource();
                _until = until;
            }
            _until = until > _until ? until : _until;
            return IsOpen();
        }
    }

    public async Task<GateClosed> CloseAsync(Func<Task<GateClosed>> killGuests)
    {
        CancellationTokenSource closed;
        lock (_gate)
        {
            _open = false;
            _closings++;
            closed = _closed;
        }
        // Not under the lock, because cancellation callbacks run the waiters' code. Nor on the caller's thread, which
        // may hold a lock of its own.
        await closed.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var haveExited = false;
        try
        {
            var result = await killGuests().ConfigureAwait(false);
            haveExited = result.HaveGuestsEnded;
            return result;
        }
        finally
        {
            lock (_gate)
            {
                _closings--;
                _leftAlive = !haveExited;
            }
        }
    }

    // A start is counted before it does anything, so that closing the gate and settling both wait for it.
    public Admission? Admit(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (!IsOpen())
                return null;
            var abort = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token, cancellationToken);
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _starting.Add(done.Task);
            return new Admission(_closed, abort, () =>
            {
                lock (_gate)
                    _starting.Remove(done.Task);
                done.SetResult();
            });
        }
    }

    // The work begins and its process is created under the lock, so a later close finds it. Returns null if the gate
    // has closed since the admission.
    public Task<T>? Begin<T>(Admission admission, Func<CancellationToken, Task<T>> begin)
    {
        lock (_gate)
        {
            if (!IsOpenSince(admission.Closed))
                return null;
            try
            {
                return begin(admission.Abort);
            }
            // A driver that throws before its first await fails only this start. The admission must still end, or
            // settling would wait forever.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return Task.FromException<T>(e);
            }
        }
    }

    // It must be the same opening of the gate: a close in between has killed everything that existed.
    public bool IsOpenSince(CancellationTokenSource closed)
    {
        lock (_gate)
            return IsOpen() && ReferenceEquals(closed, _closed);
    }

    /// <summary>The admitted starts that have not ended.</summary>
    public Task[] Starting() => Read(_starting.ToArray);

    /// <summary>Reads state that is changed inside <see cref="Begin"/>.</summary>
    public T Read<T>(Func<T> read)
    {
        lock (_gate)
            return read();
    }

    // Call under the lock. The gate closes by the clock, even if the lease guard has not run.
    private bool IsOpen() => _open && bootTime() < _until;

    /// <summary>An admitted start that is in progress.</summary>
    public sealed class Admission(CancellationTokenSource closed, CancellationTokenSource abort, Action ended)
        : IDisposable
    {
        /// <summary>Cancelled when the gate closes. It also identifies this opening of the gate.</summary>
        public CancellationTokenSource Closed => closed;

        /// <summary>Cancelled when the gate closes or the caller cancels.</summary>
        public CancellationToken Abort => abort.Token;

        public void Dispose()
        {
            abort.Dispose();
            ended();
        }
    }
}
