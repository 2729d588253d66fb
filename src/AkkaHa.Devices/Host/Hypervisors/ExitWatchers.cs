using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>The callbacks that are notified when a guest exits, in the order of their addition.</summary>
internal sealed class ExitWatchers
{
    private ImmutableList<Action<GuestExit>> _watchers = [];

    /// <summary>Adds a callback. Dispose the result to remove it.</summary>
    public IDisposable Add(Action<GuestExit> onExit)
    {
        ImmutableInterlocked.Update(ref _watchers, all => all.Add(onExit));
        return new Subscription(() => ImmutableInterlocked.Update(ref _watchers, all => all.Remove(onExit)));
    }

    public void Notify(GuestExit exit)
    {
        foreach (var watcher in Volatile.Read(ref _watchers))
            watcher(exit);
    }

    public void Clear() => Volatile.Write(ref _watchers, []);
}
