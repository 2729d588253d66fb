using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Detects instances that a start left paused while libvirt did not answer. Only QEMU can show that an instance never
/// ran, since someone may have resumed it. Nothing is persisted: a stale file could get a running guest killed.
/// </summary>
internal sealed class UnansweredStarts(MigrationMarks marks)
{
    private readonly ConcurrentDictionary<(string Name, Token? Token), bool> _abandoned = new();
    private readonly ConcurrentDictionary<string, bool> _spawning = new(StringComparer.Ordinal);

    public void Begin(string name) => _spawning[name] = true;

    public void End(string name) => _spawning.TryRemove(name, out _);

    /// <summary>Records a start that libvirt did not answer, and may still carry out at any time.</summary>
    public void Abandon(string name, Token token) => _abandoned[(name, token)] = true;

    /// <summary>The state to report for a guest, given the one from libvirt and QEMU. Kills a leftover.</summary>
    public RunState Judge(LibvirtGuest guest, RunState reported)
    {
        // Read this first: a start claims its guest before it ends.
        var isSpawning = _spawning.ContainsKey(guest.Name);
        if (guest.IsClaimed || guest.Token is not { } token)
            return reported;
        switch (reported)
        {
            case RunState.Unknown or RunState.Incoming:
                guest.WasStateUnknown = true;
                // An incoming instance binds its resource and is polled again soon, but does not count as a second
                // instance next to the one that was started elsewhere.
                return _abandoned.ContainsKey((guest.Name, token)) ? RunState.Incoming : reported;
            case RunState.Prelaunch when guest.WasStateUnknown && !isSpawning && !marks.IsArrival(guest):
                // It was reported as present meanwhile, so nothing else would kill it, and nothing will resume it.
                (guest.IsLeftOver, guest.KillSent) = (true, true);
                guest.Process.Kill();
                return reported;
            case RunState.Prelaunch:
                return reported;
            default:
                Claim(guest);
                return reported;
        }
    }

    public void Claim(LibvirtGuest guest)
    {
        guest.IsClaimed = true;
        _abandoned.TryRemove((guest.Name, guest.Token), out _);
    }
}
