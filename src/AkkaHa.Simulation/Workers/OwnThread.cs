using System.Runtime.ExceptionServices;
using AkkaHa.Simulation.Hooks;

namespace AkkaHa.Simulation.Workers;

/// <summary>Akka.NET keeps what belongs to an actor system in the thread's own storage: with the thread it goes, or a long run would keep all of its worlds.</summary>
internal static class OwnThread
{
    /// <summary>Does one piece of work on a new thread, waits for it, and collects its worlds.</summary>
    public static T Run<T>(Func<T> work)
    {
        T answer = default!;
        ExceptionDispatchInfo? failure = null;
        void Work()
        {
            try
            {
                answer = work();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        }

#pragma warning disable RS0030 // It is alone: the one before waits for it.
        var thread = new Thread(Work, 16 << 20);
#pragma warning restore RS0030
        thread.Start();
        thread.Join();
        failure?.Throw();
        // Hardly anything lives now. A collection in the midst of a run would keep a whole world and carry it along.
        MachineCalls.Machine = null;
        GC.Collect(0);
        return answer;
    }
}
