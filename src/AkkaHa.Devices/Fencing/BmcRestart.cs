namespace AkkaHa.Devices.Fencing;

/// <summary>
/// Tracks whether a BMC may have just restarted. One that was unreachable needs <see cref="PowerSwitch.Settling"/>
/// before it is trusted. Any other is trusted at once, or every failover would wait that long.
/// </summary>
internal sealed class BmcRestart(TimeProvider time)
{
    // An older outage does not indicate a recent restart.
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private long? _silentAt;
    private long? _backAt;

    /// <summary>Whether a reading of "off" cannot be trusted yet.</summary>
    public bool IsPossible
    {
        get
        {
            lock (_lock)
                return _backAt is { } back && time.GetElapsedTime(back) < PowerSwitch.Settling;
        }
    }

    public void NoteSilence()
    {
        lock (_lock)
            _silentAt = time.GetTimestamp();
    }

    /// <param name="isOn">Whether it read "on", which shows that it knows its host's state.</param>
    public void NoteAnswer(bool isOn)
    {
        lock (_lock)
        {
            _backAt = isOn ? null
                : _silentAt is { } silent && time.GetElapsedTime(silent) < Recent ? time.GetTimestamp()
                : _backAt;
            _silentAt = null;
        }
    }
}
