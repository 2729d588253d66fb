using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A hypervisor's autostart, behind a start guard whose list names none of these guests. The guard enforces nothing
/// else, so the host stays unguarded in the log.
/// </summary>
internal sealed class SimulatedStartGuard(Machine machine)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly List<VmDefinition> _delayed = [];

    /// <summary>The guests that the hypervisor starts at boot. Their disks are shared.</summary>
    public List<VmDefinition> Autostarts { get; } = [];

    public void OnBooted()
    {
        _delayed.Clear();
        foreach (var guest in Autostarts)
        {
            if (ReturningHosts.MustAwaitList(isListCurrent: false, mayShareDisks: () => true))
                _delayed.Add(guest);
            else
                Start(guest);
        }

        FetchList(machine.Boot);
    }

    private void FetchList(Boot boot)
    {
        if (_delayed.Count == 0 || !machine.IsOn || machine.Boot != boot)
            return;
        machine.Daemon?.Ask(new GuardReport(boot, GuardReport.NoList, IsEnforcing: false, Copies: null), answer =>
        {
            if (answer is GuardReply { List: not null } reply)
                OnList(reply);
        });
        machine.World.Loop.After(PollInterval, () => FetchList(boot));
    }

    private void OnList(GuardReply reply)
    {
        // The real daemon turns the autostart of a managed guest off.
        Autostarts.RemoveAll(guest => ReturningHosts.IsManaged(reply, guest.Uuid));
        _delayed.Intersect(Autostarts).ToList().ForEach(Start);
        _delayed.Clear();
    }

    private void Start(VmDefinition guest)
    {
        machine.World.Trace.Add(machine.Name.Value, $"autostarts {guest.Id}");
        if (!machine.Guests.ContainsKey(guest.Id))
            machine.Continue(machine.Spawn(guest, Token.None));
    }
}
