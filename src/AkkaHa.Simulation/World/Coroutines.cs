using AkkaHa.Simulation.Engine;

namespace AkkaHa.Simulation.World;

/// <summary>
/// Runs the async methods of simulated devices on the loop. Each continuation is a step of their process, so it waits
/// while that is suspended, and never runs once that is killed.
/// </summary>
internal sealed class Coroutines(SimulatedProcess process) : SynchronizationContext
{
    public Task<T> Run<T>(Func<Task<T>> work)
    {
        var before = Current;
        SetSynchronizationContext(this);
        try
        {
            return work();
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    public Task Run(Func<Task> work) => Run(async () =>
    {
        await work();
        return true;
    });

    public Task Delay(TimeSpan span) => Task.Delay(span, process.Time, CancellationToken.None);

    /// <summary>Runs an action later, as a separate step.</summary>
    public void After(TimeSpan delay, Action action) => new VirtualTimer(process, action).Change(delay, TimeSpan.Zero);

    public override void Post(SendOrPostCallback d, object? state) => process.Execute(() => d(state));

    public override void Send(SendOrPostCallback d, object? state) => d(state);

    public override SynchronizationContext CreateCopy() => this;
}
