using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Inventory.Libvirt;

/// <summary>Tells from the driver's own calls whether libvirt answers.</summary>
internal sealed class LibvirtHealth(NodeName node, TimeProvider time)
{
    // A restart of libvirtd, or one slow command, is no outage.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    // A node without guests may not call again.
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(1);

    private sealed record Failures(long First, long Last);

    private volatile Failures? _failures;

    public string? Outage => Recent is { } failed && time.GetElapsedTime(failed.First, failed.Last) >= Tolerance
        ? $"libvirt on {node} does not answer, so guests cannot be started, stopped or moved there. "
            + "Check its daemon: systemctl status libvirtd virtqemud"
        : null;

    private Failures? Recent => _failures is { } failed && time.GetElapsedTime(failed.Last) < Expiry ? failed : null;

    public void Note(bool isAnswered)
    {
        var now = time.GetTimestamp();
        _failures = isAnswered ? null : new(Recent?.First ?? now, now);
    }
}
