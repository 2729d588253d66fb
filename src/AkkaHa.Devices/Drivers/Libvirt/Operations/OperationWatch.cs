using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>Notices within a moment that a job has begun or ended. libvirt sends no event when one begins.</summary>
internal sealed class OperationWatch : IDisposable
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stop = new();
    private readonly GuestTable _table;
    private readonly DomainOperations _operations;
    private readonly Action _onChange;
    private Dictionary<LibvirtGuest, (string Stamp, GuestOperation? Operation)> _known = [];

    public OperationWatch(GuestTable table, DomainOperations operations, Action onChange, TimeProvider time)
    {
        (_table, _operations, _onChange) = (table, operations, onChange);
        table.OperationChanged += onChange;
        _ = RunAsync(time, _stop.Token);
    }

    public void Dispose()
    {
        _table.OperationChanged -= _onChange;
        _stop.Cancel();
    }

    private async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(_interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _table.EndAbandoned();
            var before = _known;
            _known = _table.Guests.Values
                .ToDictionary(guest => guest, guest => Read(guest, before.GetValueOrDefault(guest)));
            if (_known.Any(now => now.Value.Operation != before.GetValueOrDefault(now.Key).Operation))
                _onChange();
        }
    }

    private (string, GuestOperation?) Read(LibvirtGuest guest, (string Stamp, GuestOperation? Operation) known)
    {
        var stamp = _operations.Stamp(guest.Domain);
        // Two writes within one tick of the kernel's clock have the same stamp, and a missed end would delay moves.
        return stamp == known.Stamp && known.Operation is null ? known : (stamp, _operations.Read(guest.Domain));
    }
}
