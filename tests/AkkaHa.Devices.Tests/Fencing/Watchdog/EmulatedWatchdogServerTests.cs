using AkkaHa.Devices.Linux.Host;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

public sealed class EmulatedWatchdogServerTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_watchdog_that_has_expired_switches_its_machine_off_once()
    {
        foreach (var machine in new[] { "pve1", "pve2" })
        {
            Directory.CreateDirectory(_folder[machine]);
            _folder.Write($"{machine}/power.sh", $"#!/bin/sh\necho \"$1\" >> {_folder[machine + "/orders"]}\n", (UnixFileMode)0b111_101_101);
            File.WriteAllText(_folder[machine + "/orders"], "");
        }

        File.WriteAllText(_folder["pve1/boot-id"], "b1");
        File.WriteAllText(_folder["pve1/" + EmulatedWatchdogServer.FileName], "b1 1");
        using var stop = new CancellationTokenSource();
        var server = EmulatedWatchdogServer.RunAsync([_folder.Path], Real.Time, stop.Token);

        // Each order for the other machine triggers another check of all watchdogs.
        for (var looks = 1; looks <= 3; looks++)
        {
            File.WriteAllText(_folder["pve2/" + EmulatedWatchdogServer.SysRqFileName], SysRq.Reset);
            await Real.EventuallyAsync(() => File.ReadAllLines(_folder["pve2/orders"]).Length, orders => orders == looks, "a further look");
        }

        await stop.CancelAsync();
        await ((Task)server).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal(["off"], File.ReadAllLines(_folder["pve1/orders"]));
    }
}
