using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>An APC power strip under a real <c>snmpd</c>.</summary>
internal sealed class SnmpPdu : IAsyncDisposable
{
    public const string Community = "pr1vate";

    private readonly TempFolder _folder = new();
    private readonly ChildProcess _server;
    private readonly int _port = LabPower.FreeUdpPort();

    public SnmpPdu()
    {
        Directory.CreateDirectory(_folder["outlets"]);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Assets/pdu.py"), _folder["pdu.py"]);
        _folder.Write("snmpd.conf", $"""
            agentaddress udp:127.0.0.1:{_port}
            rwcommunity {Community} 127.0.0.1
            sysobjectid .1.3.6.1.4.1.318.1.3.4.5
            pass_persist .1.3.6.1.4.1.318.1.1.12 {_folder.Script("pdu", $"exec /usr/bin/python3 -u {_folder["pdu.py"]} {_folder["outlets"]}")}

            """);
        _server = ChildProcess.Start(new ChildOptions("snmpd", ["-f", "-Lo", "-C", "-c", _folder["snmpd.conf"]])
        {
            Output = ChildStream.AppendTo(_folder["snmpd.log"]),
            Error = ChildStream.AppendTo(_folder["snmpd.log"]),
            Environment = new Dictionary<string, string?> { ["SNMP_PERSISTENT_DIR"] = _folder["snmp"] },
        });
    }

    /// <summary>Whether an outlet was switched off.</summary>
    public bool IsOff(int outlet) => File.Exists(_folder[$"outlets/{outlet}"]) && File.ReadAllText(_folder[$"outlets/{outlet}"]) == "2";

    /// <summary>From now on, the outlet accepts commands and ignores them.</summary>
    public void Stick(int outlet) => File.WriteAllText(_folder[$"outlets/stuck-{outlet}"], "");

    /// <summary>The strip as a <c>fence_apc_snmp</c> device, once it responds.</summary>
    public async Task<AgentDevice> DeviceAsync(string name, params (NodeName Node, int Outlet)[] plugs)
    {
        var parameters = new Dictionary<string, string> { ["ip"] = "127.0.0.1", ["ipport"] = _port.ToString(), ["power_timeout"] = "3" };
        var device = new AgentDevice(
            new AgentSettings(name, "fence_apc_snmp", parameters)
            {
                SecretFiles = new Dictionary<string, string> { ["community"] = _folder.Write("community", Community + "\n") },
                Plugs = plugs.ToDictionary(p => p.Node, p => p.Outlet.ToString()),
                Timing = new FenceTiming { Deadline = TimeSpan.FromSeconds(40), CallTimeout = TimeSpan.FromSeconds(25), Retries = 0 },
            }, Real.Tools, Real.Time);
        await Real.EventuallyAsync(() => device.StatusAsync(plugs[0].Node), reading => reading.State == PowerState.On, "the strip's first answer");
        return device;
    }

    public async ValueTask DisposeAsync()
    {
        _server.KillTree();
        await _server.Process.Exited;
        _server.Dispose();
        _folder.Dispose();
    }
}
