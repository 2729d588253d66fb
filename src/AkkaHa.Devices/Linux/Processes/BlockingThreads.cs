using System.Diagnostics.CodeAnalysis;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Threads for calls that may never return. Unlike in the thread pool, a call never waits for another: it gets an idle
/// thread or a new one. Reusing threads saves an idle node several thread starts a second.
/// </summary>
internal static class BlockingThreads
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);
    private static readonly List<Worker> _idle = [];

    public static void Run(Action call)
    {
        lock (_idle)
        {
            // The most recent one, so that the others time out after a burst.
            if (_idle is [.., var worker])
            {
                _idle.RemoveAt(_idle.Count - 1);
                worker.Give(call);
                return;
            }
        }
#pragma warning disable RS0030 // A call into a dead storage blocks its thread forever, so it must not use the pool.
        new Thread(() => new Worker().Serve(call)) { IsBackground = true, Name = "device" }.UnsafeStart();
#pragma warning restore RS0030
    }

    [SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
    private sealed class Worker
    {
        private readonly SemaphoreSlim _given = new(0);
        private Action? _next;

        public void Give(Action call)
        {
            _next = call;
            _given.Release();
        }

        public void Serve(Action first)
        {
            for (var call = first; call is not null; call = AwaitNext())
                call();
        }

        private Action? AwaitNext()
        {
            _next = null;
            lock (_idle)
                _idle.Add(this);
            while (!_given.Wait(IdleTimeout))
            {
                lock (_idle)
                {
                    if (_idle.Remove(this))
                        return null;
                }
            }

            return _next;
        }
    }
}
