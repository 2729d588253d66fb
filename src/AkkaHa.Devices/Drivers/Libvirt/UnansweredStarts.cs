using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Detects instances that a start left paused while libvirt did not answer. Only QEMU can show that an instance never
/// ran, since someone may have resumed it. Nothing is persisted: a stale file could get a running guest killed.
/// </summary>
internal sealed class UnansweredStarts(MigrationMarks marks)
{
    private readonly ConcurrentDictionary<(string Name, Token? Token), bool> _givenUp = new();
    private readonly ConcurrentDictionary<string, bool> _spawning = new(StringComparer.Ordinal);

    public void Begin(string name) => _spawning[name] = true;

    public void End(string name) => _spawning.TryRemove(name, out _);

    /// <summary>Records a start that libvirt did not answer, and may still carry out at any time.</summary>
    public void GiveUp(string name, Token token) => _givenUp[(name, token)] = true;

    /// <summary>The state to report for a guest, given the one from libvirt and QEMU. Kills a leftover.</summary>
    public RunState Judge(LibvirtGuest guest, RunState said)
    {
        // Read this first: a start claims its guest before it ends.
        var isSpawning = _spawning.ContainsKey(guest.Name);
        if (guest.IsClaimed || guest.Token is not { } token)
            return said;
        switch (said)
        {
            case RunState.Unknown or RunState.Incoming:
                guest.WasInDoubt = true;
                // An incoming instance binds its resource and is polled again soon, but does not count as a second
                // instance next to the one that was started elsewhere.
                return _givenUp.ContainsKey((guest.Name, token)) ? RunState.Incoming : said;
            case RunState.Prelaunch when guest.WasInDoubt && !isSpawning && !marks.IsArrival(guest):
                // It was reported as present meanwhile, so nothing else would kill it, and nothing will resume it.
                (guest.IsLeftOver, guest.KillSent) = (true, true);
                guest.Process.Kill();
                return said;
            case RunState.Prelaunch:
                return said;
            default:
                Claim(guest);
                return said;
        }
    }

    public void Claim(LibvirtGuest guest)
    {
        guest.IsClaimed = true;
        _givenUp.TryRemove((guest.Name, guest.Token), out _);
    }
}
