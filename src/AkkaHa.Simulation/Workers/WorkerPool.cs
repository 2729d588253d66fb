using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Simulation.Workers;

/// <summary>Spreads work over several processes, since each simulates one world at a time.</summary>
internal static class WorkerPool
{
    /// <summary>Runs all work on up to <paramref name="jobs"/> processes.</summary>
    /// <remarks>
    /// <paramref name="onAnswer"/> gets one answer at a time, and returns false to stop. Stopping discards the work in
    /// progress.
    /// </remarks>
    public static void Run<TWork, TAnswer>(
        string kind, IEnumerable<TWork> work, int jobs, Func<TAnswer, bool> onAnswer, CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var left = new BlockingCollection<TWork>(new ConcurrentQueue<TWork>(work));
        left.CompleteAdding();
        var gate = new Lock();
        void Work()
        {
            using var worker = new WorkerProcess(SelfCommand.Current(), kind);
            using var end = ended.Token.Register(worker.Kill);
            while (!ended.IsCancellationRequested && left.TryTake(out var next))
            {
                try
                {
                    var answer = worker.Do<TWork, TAnswer>(next);
                    lock (gate)
                    {
                        if (!ended.IsCancellationRequested && !onAnswer(answer))
                            ended.Cancel();
                    }
                }
                catch (Exception) when (ended.IsCancellationRequested)
                {
                    // The worker was killed during this job.
                }
            }
        }

        Task.WaitAll([.. Enumerable.Range(0, Math.Min(jobs, left.Count)).Select(_ => Task.Factory.StartNew(
            Work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))], CancellationToken.None);
    }
}
