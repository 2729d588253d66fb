using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// The counter behind the kernel's clocks. A narrow one wraps around while the host stalls, and the lost time makes an
/// expired lease look valid. The kernel may change to such a counter at any time, when it distrusts the TSC.
/// </summary>
/// <param name="file">Where the kernel names it.</param>
internal sealed class ClockSource(string file = "/sys/devices/system/clocksource/clocksource0/current_clocksource")
{
    // acpi_pm wraps after 4.7 s, and hpet after 3 to 5 minutes. The others count interrupts.
    private static readonly string[] _lossy = ["acpi_pm", "hpet", "pit", "jiffies", "refined-jiffies"];

    public IEnumerable<Problem> ProblemsOf(NodeName node)
    {
        if (BestEffort.ReadText(file)?.Trim() is not { } name || !_lossy.Contains(name))
            return [];
        var text = $"{node} keeps time with the clock source {name}, which loses time while the host stalls, so its "
            + "guests could outlive their lease. Use tsc, or kvm-clock in a VM. To see why Linux does not, run there: "
            + "journalctl -k -g 'clocksource|tsc'";
        return [new(ProblemKinds.ClockSource, node.Value, text) { Node = node }];
    }
}
