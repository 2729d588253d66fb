using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps the ports of this node's guests on their bridges, and reports those that stay loose.</summary>
internal sealed class PortMonitor(DriverContext node, PortRepair ports, Func<ImmutableList<ResourceRecord>> committed)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Interval, node.Time, stop).ConfigureAwait(false);
            try
            {
                Poll();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // A shortage of file descriptors must not end the checks.
            }
        }
    }

    private void Poll()
    {
        var guests = committed().Where(guest => !guest.Removed && guest.Owner?.Node == node.Self)
            .ToDictionary(guest => guest.Id);
        var running = guests.Values.Select(guest => guest.Running).ToList();
        List<Problem> problems = [];
        foreach (var (port, obstacle) in ports.Poll(running, id => node.IsArmed() && guests[id].IsWanted))
        {
            var text = $"{GuestTitles.Of(guests[port.Guest].Definition)}: its port {port.Name} on {node.Self} has left "
                + (port.Bridge ?? "its bridge");
            if (obstacle is null)
                node.Record(new RecordEvent(EventKinds.GuestDefinition, $"{port.Guest}", $"{text}, and was put back"));
            else
                problems.Add(ProblemOf(port.Guest, $"{text}, and was not put back: {obstacle}"));
        }

        Problems = problems;
    }

    private Problem ProblemOf(ResourceId guest, string text) => new(ProblemKinds.GuestDisconnected, $"{guest}", text)
    {
        Node = node.Self,
        Remedy = new($"akkaha migrate {guest} NODE", "a move creates its ports anew"),
    };
}
