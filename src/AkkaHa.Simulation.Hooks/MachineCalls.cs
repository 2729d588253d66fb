using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace AkkaHa.Simulation.Hooks;

/// <summary>
/// Replaces the calls for time, randomness and blocking waits in the rewritten Akka.NET assemblies. Each method has the
/// parameters of the call that it replaces, with the instance first. Outside a simulation it behaves like that call.
/// </summary>
public static class MachineCalls
{
    private static readonly ConditionalWeakTable<CancellationTokenSource, ITimer> _cancellations = [];

    /// <summary>The running simulation; null outside of one.</summary>
    public static ISimulatedMachine? Machine { get; set; }

#pragma warning disable CS1591, RS0030 // Named after the calls that they replace, and make outside a simulation.
    private static TimeProvider Clock => Machine?.Clock ?? TimeProvider.System;

    [InPlaceOf("System.DateTime::get_UtcNow()")]
    public static DateTime UtcNow() => Clock.GetUtcNow().UtcDateTime;

    [InPlaceOf("System.DateTime::get_Now()")]
    public static DateTime Now() => UtcNow();

    [InPlaceOf("System.DateTimeOffset::get_UtcNow()")]
    [InPlaceOf("System.DateTimeOffset::get_Now()")]
    public static DateTimeOffset OffsetUtcNow() => Clock.GetUtcNow();

    [InPlaceOf("System.Environment::get_TickCount()")]
    public static int TickCount() => (int)TickCount64();

    [InPlaceOf("System.Environment::get_TickCount64()")]
    public static long TickCount64() =>
        Machine is null ? Environment.TickCount64 : SimulatedTime().Ticks / TimeSpan.TicksPerMillisecond;

    // Akka.NET starts its stopwatches with the process, and uses only differences.
    [InPlaceOf("System.Diagnostics.Stopwatch::get_Elapsed()")]
    public static TimeSpan Elapsed(Stopwatch watch) => Machine is null ? watch.Elapsed : SimulatedTime();

    [InPlaceOf("System.Diagnostics.Stopwatch::get_ElapsedTicks()")]
    public static long ElapsedTicks(Stopwatch watch) =>
        Machine is null ? watch.ElapsedTicks : (long)(SimulatedTime().TotalSeconds * Stopwatch.Frequency);

    [InPlaceOf("System.Diagnostics.Stopwatch::get_ElapsedMilliseconds()")]
    public static long ElapsedMilliseconds(Stopwatch watch) => (long)Elapsed(watch).TotalMilliseconds;

    [InPlaceOf("Akka.Util.ThreadLocalRandom::get_Current()")]
    [InPlaceOf("System.Random::get_Shared()")]
    public static Random CurrentRandom() => Machine?.Chance ?? Random.Shared;

    [InPlaceOf("System.Random::.ctor()")]
    public static Random NewRandom() => new(CurrentRandom().Next());

    [InPlaceOf("System.Guid::NewGuid()")]
    public static Guid NewGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        CurrentRandom().NextBytes(bytes);
        return new Guid(bytes);
    }

    [InPlaceOf("System.Threading.Tasks.Task::Delay(System.TimeSpan)")]
    public static Task Delay(TimeSpan span) => Delay(span, CancellationToken.None);

    [InPlaceOf("System.Threading.Tasks.Task::Delay(System.TimeSpan,System.Threading.CancellationToken)")]
    public static Task Delay(TimeSpan span, CancellationToken stop) => Task.Delay(span, Clock, stop);

    [InPlaceOf("System.Threading.Tasks.Task::Delay(System.Int32)")]
    public static Task Delay(int milliseconds) => Delay(TimeSpan.FromMilliseconds(milliseconds), CancellationToken.None);

    [InPlaceOf("System.Threading.Tasks.Task::Delay(System.Int32,System.Threading.CancellationToken)")]
    public static Task Delay(int milliseconds, CancellationToken stop) => Delay(TimeSpan.FromMilliseconds(milliseconds), stop);

    [InPlaceOf("System.Threading.CancellationTokenSource::.ctor(System.TimeSpan)")]
    public static CancellationTokenSource NewCancellation(TimeSpan span) => new(span, Clock);

    [InPlaceOf("System.Threading.CancellationTokenSource::.ctor(System.Int32)")]
    public static CancellationTokenSource NewCancellation(int milliseconds) =>
        NewCancellation(TimeSpan.FromMilliseconds(milliseconds));

    [InPlaceOf("System.Threading.CancellationTokenSource::CancelAfter(System.Int32)")]
    public static void CancelAfter(CancellationTokenSource source, int milliseconds) =>
        CancelAfter(source, TimeSpan.FromMilliseconds(milliseconds));

    [InPlaceOf("System.Threading.CancellationTokenSource::CancelAfter(System.TimeSpan)")]
    public static void CancelAfter(CancellationTokenSource source, TimeSpan span)
    {
        if (Machine is null)
            source.CancelAfter(span);
        else if (_cancellations.TryGetValue(source, out var timer))
            timer.Change(span, Timeout.InfiniteTimeSpan);
        else if (!source.IsCancellationRequested)
            _cancellations.Add(source, Clock.CreateTimer(Cancel, source, span, Timeout.InfiniteTimeSpan));
    }

    [InPlaceOf("System.Threading.Tasks.Task::WaitAsync(System.TimeSpan)")]
    public static Task WaitAsync(Task task, TimeSpan span) => task.WaitAsync(span, Clock);

    [InPlaceOf("System.Threading.Tasks.Task::WaitAsync(System.TimeSpan,System.Threading.CancellationToken)")]
    public static Task WaitAsync(Task task, TimeSpan span, CancellationToken stop) => task.WaitAsync(span, Clock, stop);

    [InPlaceOf("System.Threading.Tasks.Task`1::WaitAsync(System.TimeSpan)")]
    public static Task<T> WaitAsync<T>(Task<T> task, TimeSpan span) => task.WaitAsync(span, Clock);

    [InPlaceOf("System.Threading.Tasks.Task`1::WaitAsync(System.TimeSpan,System.Threading.CancellationToken)")]
    public static Task<T> WaitAsync<T>(Task<T> task, TimeSpan span, CancellationToken stop) => task.WaitAsync(span, Clock, stop);

    [InPlaceOf("System.Threading.Tasks.Task::Wait()")]
    public static void Wait(Task task)
    {
        Finish(task);
        task.Wait();
    }

    [InPlaceOf("System.Threading.Tasks.Task::Wait(System.TimeSpan)")]
    public static bool Wait(Task task, TimeSpan span) =>
        Machine is null ? task.Wait(span) : (task.IsCompleted || Machine.Await(task, span)) && task.Wait(0);

    [InPlaceOf("System.Threading.Tasks.Task::Wait(System.Int32)")]
    public static bool Wait(Task task, int milliseconds) => Wait(task, TimeSpan.FromMilliseconds(milliseconds));

    [InPlaceOf("System.Threading.Tasks.Task`1::get_Result()")]
    public static T Result<T>(Task<T> task)
    {
        Finish(task);
        return task.Result;
    }

    [InPlaceOf("System.Threading.Tasks.Task::WaitAll(System.Threading.Tasks.Task[],System.TimeSpan)")]
    public static bool WaitAll(Task[] tasks, TimeSpan span) => Wait(Task.WhenAll(tasks), span);

    [InPlaceOf("System.Threading.Thread::Sleep(System.Int32)")]
    public static void Sleep(int milliseconds) => Wait(Delay(milliseconds));

    [InPlaceOf("System.Threading.Thread::Sleep(System.TimeSpan)")]
    public static void Sleep(TimeSpan span) => Wait(Delay(span));

    // Akka.NET compiles a single-use expression for each actor's arguments, so interpreting it is faster.
    [InPlaceOf("System.Linq.Expressions.LambdaExpression::Compile()", Within = "Akka.Util.Reflection.ExpressionBasedParser")]
    public static Delegate Compile(System.Linq.Expressions.LambdaExpression expression) =>
        expression.Compile(preferInterpretation: Machine is not null);

    [InPlaceOf("System.Linq.Expressions.Expression`1::Compile()", Within = "Akka.Util.Reflection.ExpressionBasedParser")]
    public static T Compile<T>(System.Linq.Expressions.Expression<T> expression) =>
        expression.Compile(preferInterpretation: Machine is not null);

    // An Akka.NET module adds its reference configuration as a fallback unless all of it is present. An overridden key
    // counts as present here: the fallback would change nothing, but the system would recreate all its serializers.
    [InPlaceOf("System.String::op_Inequality(System.String,System.String)", Within = "Akka.Configuration.Config")]
    public static bool IsMissing(string? wanted, string? found) =>
        TakenThreadPool.IsTaken ? found is null && wanted is not null : wanted != found;
#pragma warning restore CS1591, RS0030

    private static TimeSpan SimulatedTime() => Clock.GetElapsedTime(0);

    private static void Finish(Task task)
    {
        if (!task.IsCompleted && Machine is { } machine && !machine.Await(task, Timeout.InfiniteTimeSpan))
            throw new TimeoutException("Nothing is left that could end this task.");
    }

    private static void Cancel(object? source)
    {
        try
        {
            ((CancellationTokenSource)source!).Cancel();
        }
        catch (ObjectDisposedException)
        {
            // Its owner has already disposed it.
        }
    }
}
