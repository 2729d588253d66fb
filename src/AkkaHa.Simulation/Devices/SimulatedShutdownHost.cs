using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

internal sealed class SimulatedShutdownHost(Machine machine) : IShutdownHost
{
    private (Boot Boot, string Text) _saved;

    public string Timetable
    {
        get => _saved.Boot == machine.Boot ? _saved.Text : "";
        set => _saved = (machine.Boot, value);
    }

    public CancellationTokenSource Stops { get; set; } = new();

    public Task<string?> PowerOffAsync()
    {
        var boot = machine.Boot;
        machine.World.Oracles.Stops.PowersOff(boot);
        machine.World.Loop.After(TimeSpan.FromMilliseconds(1), () =>
        {
            if (machine is { IsOn: true, IsGoingDown: false } && machine.Boot == boot)
                machine.Shutdown(isReboot: false);
        });
        return Task.FromResult<string?>(null);
    }
}
