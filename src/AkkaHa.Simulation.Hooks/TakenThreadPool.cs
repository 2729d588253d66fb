using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace AkkaHa.Simulation.Hooks;

/// <summary>
/// Captures the thread pool of a simulating process. .NET queues continuations there, and the seed must determine their
/// order. So the pool's only worker is blocked, and the simulation runs the queued work.
/// </summary>
public static class TakenThreadPool
{
    private static ConcurrentQueue<object>? _queue;
    private static ConcurrentQueue<object>? _urgent;

    /// <summary>Whether real timers remain from before the simulation. They are dropped when they fire.</summary>
    public static bool HasLeftoverTimers { get; set; }

    /// <summary>Whether this process simulates.</summary>
    public static bool IsTaken => _queue is not null;

#pragma warning disable RS0030 // The one place that touches the pool itself.
    /// <summary>Captures the pool for the rest of the process's life.</summary>
    /// <exception cref="InvalidOperationException">This .NET version's thread pool is not supported.</exception>
    public static void Take()
    {
        if (IsTaken)
            return;
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
            throw new InvalidOperationException(
                "The thread pool does not go down to one worker; unset DOTNET_ThreadPool_* in the environment.");
        using var isThere = new ManualResetEventSlim();
        ThreadPool.UnsafeQueueUserWorkItem(
            _ =>
            {
                isThere.Set();
                Thread.Sleep(Timeout.Infinite);
            },
            null);
        isThere.Wait();
        var pool = typeof(ThreadPool).GetField("s_workQueue", BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null);
        _urgent = Queue(pool, "highPriorityWorkItems");
        _queue = Queue(pool, "workItems");
    }
#pragma warning restore RS0030

    /// <summary>Dequeues the next work item.</summary>
    public static bool TryTake([NotNullWhen(true)] out object? work)
    {
        work = null;
        return _urgent?.TryDequeue(out work) == true || _queue?.TryDequeue(out work) == true;
    }

    /// <summary>Runs a dequeued work item.</summary>
    public static void Run(object work)
    {
        if (work is Task task)
            ExecuteDirectly(task, Thread.CurrentThread);
        else if (work.GetType().FullName != "System.Threading.TimerQueue")
            ((IThreadPoolWorkItem)work).Execute();
        else if (!HasLeftoverTimers)
            throw new InvalidOperationException(
                "A timer of the operating system has come into the simulation: its moment does not follow from the seed.");
    }

    private static ConcurrentQueue<object> Queue(object? pool, string name) =>
        pool?.GetType().GetField(name, BindingFlags.NonPublic | BindingFlags.Public | BindingFlags.Instance)
            ?.GetValue(pool) as ConcurrentQueue<object>
        ?? throw new InvalidOperationException(
            $"The thread pool of this version of .NET has no queue '{name}': the simulation must learn of the new one.");

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ExecuteDirectly")]
    private static extern void ExecuteDirectly(Task task, Thread thread);
}
