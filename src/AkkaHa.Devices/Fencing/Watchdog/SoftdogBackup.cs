namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// <c>softdog</c>, fed beside a hardware watchdog that no drill has seen reset the host. Firmware can disable a
/// chipset's reset without a sign, and a kernel timer then still ends the guests, unless the kernel hangs.
/// </summary>
internal sealed class SoftdogBackup(IWatchdog softdog, Action<string> log) : IDisposable
{
    private readonly Keepalives _keepalives = new(softdog, log);

    /// <summary>Arms softdog; null if the host needs none, or has none to spare.</summary>
    public static SoftdogBackup? Open(FeederSettings settings, IWatchdog first, TimeProvider time, Action<string> log)
    {
        var basis = settings.ResetFileOf(first)?.Read().Basis;
        if (basis is ResetBasis.Measured or ResetBasis.Derived
            || WatchdogDevices.OfThisHost.SoftdogBeside(settings.Device) is not { } path)
            return null;
        try
        {
            var softdog = KeptWatchdog.Open(path, () => LinuxWatchdog.Open(path, settings.Timeout), time, log);
            log($"softdog is fed too, until a drill has seen {first.Identity} reset this host");
            return new(softdog, log);
        }
        catch (IOException e)
        {
            log($"softdog is not fed: {e.Message}");
            return null;
        }
    }

    public void Feed() => _keepalives.Send();

    /// <summary>Also feeds it from a thread of its own whenever <paramref name="isDue"/> says so.</summary>
    public void FeedWhile(Func<bool> isDue, TimeSpan interval, CancellationToken stop)
    {
        var stopped = stop.WaitHandle;
#pragma warning disable RS0030 // Feeding must not wait for a thread of the pool.
        new Thread(Run) { IsBackground = true, Name = "softdog" }.Start();
#pragma warning restore RS0030

        void Run()
        {
            try
            {
                while (!stopped.WaitOne(interval))
                {
                    if (isDue())
                        Feed();
                }
            }
            catch (ObjectDisposedException)
            {
                // The feeder is exiting.
            }
        }
    }

    public void Disarm() => _keepalives.Disarm();

    public void Dispose() => softdog.Dispose();
}
