using System.Diagnostics.CodeAnalysis;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Threads for calls that may never return. Unlike in the thread pool, a call never waits for another: it gets an idle
/// thread or a new one. Reusing threads saves an idle node several thread starts a second.
/// </summary>
internal static class BlockingThreads
{
    private const string ThreadName = "device";

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);
    private static readonly List<Worker> _idle = [];
    private static readonly Queue<Action> _waiting = [];
    private static int _reserved;

    /// <summary>Whether the caller already runs on such a thread.</summary>
    public static bool IsCurrent => Thread.CurrentThread.Name == ThreadName;

    /// <summary>Keeps some threads for good, so that a host that can create none still commits and fences.</summary>
    public static void Reserve(int threads)
    {
        for (; _reserved < threads; _reserved++)
            Start(() => { });
    }

    public static void Run(Action call)
    {
        if (TryGive(call))
            return;
        try
        {
            Start(call);
        }
        catch (OutOfMemoryException)
        {
            // .NET reports the limit on processes like this. The next thread that is free makes the call.
            lock (_idle)
            {
                if (!TryGive(call))
                    _waiting.Enqueue(call);
            }
        }
    }

    /// <summary>Makes a call on such a thread. Its awaiter continues there.</summary>
    public static Task<T> RunAsync<T>(Func<T> call)
    {
        var task = new Task<T>(call);
        Run(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    private static bool TryGive(Action call)
    {
        lock (_idle)
        {
            // The most recent one, so that the others time out after a burst.
            if (_idle is not [.., var worker])
                return false;
            _idle.RemoveAt(_idle.Count - 1);
            worker.Give(call);
            return true;
        }
    }

#pragma warning disable RS0030 // A call into a dead storage blocks its thread forever, so it must not use the pool.
    private static void Start(Action first) =>
        new Thread(() => new Worker().Serve(first)) { IsBackground = true, Name = ThreadName }.UnsafeStart();
#pragma warning restore RS0030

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
            {
                if (_waiting.TryDequeue(out var waiting))
                    return waiting;
                _idle.Add(this);
            }

            while (!_given.Wait(IdleTimeout))
            {
                lock (_idle)
                {
                    if (_idle.Count > _reserved && _idle.Remove(this))
                        return null;
                }
            }

            return _next;
        }
    }
}
