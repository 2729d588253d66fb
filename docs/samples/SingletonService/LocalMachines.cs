// Lets three processes on one host stand in for three machines. Real nodes need none of this: they use the kernel's
// boot id, and a BMC or PDU as their fence device.
using System.Diagnostics;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

internal sealed class LocalMachines(string directory)
{
    public void Boot(string node)
    {
        var home = Directory.CreateDirectory($"{directory}/{node}").FullName;
        if (File.Exists($"{home}/pid") && ProcessOf(node) is { } running)
            throw new InvalidOperationException($"Node {node} is already running as process {running}.");
        File.WriteAllText($"{home}/pid", $"{Environment.ProcessId} {StartTime(Environment.ProcessId)}");
        File.WriteAllText($"{home}/boot-id", Guid.NewGuid().ToString());
        File.WriteAllText($"{home}/machine-id", node.PadLeft(32, '0'));
    }

    /// <summary>The node's process, if it is alive. The start time guards against a reused process id.</summary>
    public int? ProcessOf(string node)
    {
        var recorded = File.ReadAllText($"{directory}/{node}/pid").Split(' ');
        var id = int.Parse(recorded[0], CultureInfo.InvariantCulture);
        return StartTime(id) == recorded[1] ? id : null;
    }

    private static string? StartTime(int id)
    {
        if (!Directory.Exists($"/proc/{id}"))
            return null;
        var fields = File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ');
        return fields[0] == "Z" ? null : fields[19];
    }
}

internal sealed class ProcessFence(FenceDeviceContext context, LocalMachines machines) : PowerFenceDevice(context)
{
    public override bool ReadsMachine => true;

    protected override Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken stop) =>
        Task.FromResult(machines.ProcessOf(node.Value) is null ? PowerState.Off : PowerState.On);

    protected override Task SetPowerAsync(NodeName node, bool on, CancellationToken stop)
    {
        if (on)
            throw new NotSupportedException("Start the node's process by hand.");
        if (machines.ProcessOf(node.Value) is { } id)
            Process.GetProcessById(id).Kill();
        return Task.CompletedTask;
    }
}
