namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>
/// Tells whether a BMC may have just started over. It was silent then, and needs <see cref="PowerSwitch.Settling"/>. A BMC that was not silent is believed at once,
/// or every failover would wait that long.
/// </summary>
internal sealed class BmcRestart(TimeProvider time)
{
    // An older silence tells nothing of now.
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private long? _silentAt;
    private long? _backAt;

    /// <summary>Whether its "off" means nothing yet.</summary>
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

    /// <param name="isOn">Whether it has read on, and so knows of its machine.</param>
    public void NoteAnswer(bool isOn)
    {
        lock (_lock)
        {
            _backAt = isOn ? null : _silentAt is { } silent && time.GetElapsedTime(silent) < Recent ? time.GetTimestamp() : _backAt;
            _silentAt = null;
        }
    }
}
