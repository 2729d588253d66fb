using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers;

/// <summary>The callbacks that are notified when a guest exits.</summary>
internal sealed class ExitWatchers
{
    private readonly ConcurrentDictionary<object, Action<GuestExit>> _watchers = new();

    /// <summary>Adds a callback. Dispose the result to remove it.</summary>
    public IDisposable Add(Action<GuestExit> onExit)
    {
        var key = new object();
        _watchers[key] = onExit;
        return new Subscription(() => _watchers.TryRemove(key, out _));
    }

    public void Notify(GuestExit exit)
    {
        foreach (var watcher in _watchers.Values)
            watcher(exit);
    }

    public void Clear() => _watchers.Clear();

    private sealed class Subscription(Action unsubscribe) : IDisposable
    {
        public void Dispose() => unsubscribe();
    }
}
