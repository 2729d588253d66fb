using System.Diagnostics.CodeAnalysis;

namespace AkkaHa.Devices.Hypervisors;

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

    public bool IsGateOpen
    {
        get
        {
            lock (_gate)
                return IsOpen();
        }
    }

    /// <summary>Whether the lease has run out, and the guests were not killed for it.</summary>
    public bool HasLapsedLease
    {
        get
        {
            lock (_gate)
                return _open && !IsOpen();
        }
    }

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
        // Not under the lock: the callbacks of a cancellation run the code of whoever waits for it. Nor on the caller's thread, which may hold a lock of its own.
        await closed.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var haveEnded = false;
        try
        {
            var result = await killGuests().ConfigureAwait(false);
            haveEnded = result.HaveGuestsEnded;
            return result;
        }
        finally
        {
            lock (_gate)
            {
                _closings--;
                _leftAlive = !haveEnded;
            }
        }
    }

    // Counted as under way before it does anything: who closes the gate, and who settles, waits for its end.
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

    // The work begins, and its process is created, before the lock is left: a closing that follows finds it. Null if the gate has closed meanwhile.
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
            // A driver that throws before its first await fails the start alone: what is counted as under way must end, or nothing settles any more.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return Task.FromException<T>(e);
            }
        }
    }

    // The same opening of the gate, not just an open gate: a close and a reopen in between has killed what was there.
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

    // Asked under the lock. Whoever holds the lease in time need not have been heard of for the gate to be closed.
    private bool IsOpen() => _open && bootTime() < _until;

    /// <summary>A start that was let through the gate and is under way.</summary>
    public sealed class Admission(CancellationTokenSource closed, CancellationTokenSource abort, Action ended) : IDisposable
    {
        /// <summary>Cancelled when the gate closes; stands for this opening of it.</summary>
        public CancellationTokenSource Closed => closed;

        /// <summary>Cancelled when the gate closes or the caller gives up.</summary>
        public CancellationToken Abort => abort.Token;

        public void Dispose()
        {
            abort.Dispose();
            ended();
        }
    }
}
