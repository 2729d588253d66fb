using Akka.Dispatch;
using AkkaHa.Simulation.Hooks;

namespace AkkaHa.Simulation.Engine;

/// <summary>Work that .NET or Akka.NET queued to the thread pool.</summary>
internal sealed record PooledWork(object Work);

/// <summary>
/// Work that a simulated process is ready to run. For a timer, <paramref name="firing"/> identifies the firing.
/// </summary>
internal readonly struct WorkItem(SimulatedProcess process, object work, long firing = 0)
{
    public SimulatedProcess Process { get; } = process;

    public void Run()
    {
        switch (work)
        {
            case IRunnable runnable:
                runnable.Run();
                break;
            case PooledWork pooled:
                TakenThreadPool.Run(pooled.Work);
                break;
            case Action action:
                action();
                break;
            case VirtualTimer timer:
                timer.Fire(firing);
                break;
            case Task task:
                Process.Run(task);
                break;
            default:
                throw new InvalidOperationException($"The loop cannot run a {work.GetType()}.");
        }
    }

    // Must not contain hash codes, task ids or thread ids, which differ between processes.
    public string Describe() => (work is PooledWork pooled ? pooled.Work : work).GetType().Name;
}
