using AkkaHa.Devices.Drivers.Libvirt.Rpc;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Follows libvirt's lifecycle events. Events are lost while libvirt is down or restarts.</summary>
internal sealed class LifecycleEvents(ILibvirtTransport libvirt, Action<LifecycleEvent> onEvent, TimeProvider time)
    : IDisposable
{
    private static readonly TimeSpan _reconnectPause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private int _isStarted;
    private volatile bool _isListening;

    public bool IsListening => _isListening;

    /// <summary>Starts listening. Further calls do nothing.</summary>
    public void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
            _ = RunAsync(_stop.Token);
    }

    public void Dispose() => _stop.Cancel();

    private async Task RunAsync(CancellationToken stop)
    {
        // The caller of Start must not handle an event itself.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await libvirt.FollowAsync(() => _isListening = true, onEvent, stop).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or OperationCanceledException)
            {
                // Meanwhile, libvirt's files and log show why a guest exits.
            }

            _isListening = false;
            await Task.Delay(_reconnectPause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
