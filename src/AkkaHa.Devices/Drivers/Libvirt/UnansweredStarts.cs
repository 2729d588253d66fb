using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Recognizes copies that a start has left paused while libvirt did not answer. Only QEMU can show that one has never
/// run, since somebody may have resumed it. Nothing is stored: a stale file would condemn a running guest.
/// </summary>
internal sealed class UnansweredStarts(MigrationMarks marks)
{
    private readonly ConcurrentDictionary<(string Name, Token? Token), bool> _givenUp = new();
    private readonly ConcurrentDictionary<string, bool> _spawning = new(StringComparer.Ordinal);

    public void Begin(string name) => _spawning[name] = true;

    public void End(string name) => _spawning.TryRemove(name, out _);

    /// <summary>libvirt did not answer this start, and may carry it out at any time.</summary>
    public void GiveUp(string name, Token token) => _givenUp[(name, token)] = true;

    /// <summary>What is told of a guest, given what libvirt and QEMU say.</summary>
    public RunState Judge(LibvirtGuest guest, RunState said)
    {
        // The start is asked for first: it claims its guest before it ends.
        var isSpawning = _spawning.ContainsKey(guest.Name);
        if (guest.IsClaimed || guest.Token is not { } token)
            return said;
        switch (said)
        {
            case RunState.Unknown or RunState.Incoming:
                guest.WasInDoubt = true;
                // A copy that waits binds its resource and is looked at again soon, but is no second guest beside the
                // one that was started elsewhere.
                return _givenUp.ContainsKey((guest.Name, token)) ? RunState.Incoming : said;
            case RunState.Prelaunch when guest.WasInDoubt && !isSpawning && !marks.IsArrival(guest):
                // It was adopted meanwhile, so nobody else would end it, and nobody lets it run.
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
