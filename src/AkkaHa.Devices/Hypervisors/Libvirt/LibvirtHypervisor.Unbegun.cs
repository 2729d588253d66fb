using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <content>
/// Copies that a start has left paused while libvirt was silent. Only QEMU's own word shows that one has never run: somebody may have resumed it. No file
/// tells of them, since a stale one would speak against a guest that runs; to a later daemon they run until libvirt answers.
/// </content>
public sealed partial class LibvirtHypervisor
{
    // The starts that libvirt did not answer, and may carry out at any time.
    private readonly ConcurrentDictionary<(string Name, Token? Token), bool> _givenUp = new();
    private readonly ConcurrentDictionary<string, bool> _spawning = new(StringComparer.Ordinal);

    /// <summary>What is told of a guest, given what libvirt and QEMU say.</summary>
    private RunState Judge(LibvirtGuest guest, RunState said)
    {
        // The start is asked for first: it claims its guest before it ends.
        var isSpawning = _spawning.ContainsKey(guest.Name);
        if (guest.IsClaimed || GuestToken.OfProcess(guest.Process.Id) is not { } token)
            return said;
        switch (said)
        {
            case RunState.Unknown or RunState.Incoming:
                guest.WasInDoubt = true;
                // A copy that waits binds its resource and is looked at again soon, but is no second guest beside the one that was started elsewhere.
                return _givenUp.ContainsKey((guest.Name, token)) ? RunState.Incoming : said;
            case RunState.Prelaunch when guest.WasInDoubt && !isSpawning && !IsArrival(guest):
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

    private void Claim(LibvirtGuest guest)
    {
        guest.IsClaimed = true;
        _givenUp.TryRemove((guest.Name, GuestToken.OfProcess(guest.Process.Id)), out _);
    }
}
