using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Lab;

/// <summary>Writes the HOCON file of a lab node. It sets no timeout, so a lab shows what a site would get.</summary>
internal static class LabConfiguration
{
    public static string Of(LabPlan plan, NodeName node, IReadOnlyList<string> powerClient)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $$"""
            # Node {{node}} of the lab in {{plan.DirectoryPath}}
            # The default would reboot the machine that the whole lab runs on.
            akkaha.maintenance.reboot-command = []
            akkaha.maintenance.power-off-command = []
            # Only this machine reaches the lab's addresses.
            akkaha.tls.certificate = none
            # A lab behaves the same on every machine.
            akkaha.hypervisor.qemu.accelerator = tcg
            akkaha {
              node = {{node}}
              data-directory = {{Quote(Path.Combine(plan.MachineDirectory(node), "data"))}}
              nodes {
            """);
        foreach (var peer in plan.Nodes)
        {
            var role = peer == plan.Arbiter ? ", role = arbiter" : "";
            text.Append(
                CultureInfo.InvariantCulture,
                $$"""    {{peer}} { address = "{{plan.Address(peer)}}:{{LabPlan.RemotingPort}}", votes = 1{{role}}{{Second(plan, peer)}} }{{"\n"}}""");
        }
        text.Append(CultureInfo.InvariantCulture, $$"""
              }
              host {
                boot-id-file = {{Quote(Path.Combine(plan.MachineDirectory(node), "boot-id"))}}
                machine-id-file = {{Quote(Path.Combine(plan.MachineDirectory(node), "machine-id"))}}
                system-uuid-file = {{Quote(Path.Combine(plan.MachineDirectory(node), "system-uuid"))}}
                sysrq-file = {{Quote(Path.Combine(plan.MachineDirectory(node), EmulatedWatchdogServer.SysRqFileName))}}
                guest-memory = 1GiB
              }
              hypervisor {
                type = {{plan.Hypervisor}}
                run-directory = {{Quote(plan.RunDirectory(node))}}
                qemu.cgroup = off
                migration.bandwidth = {{(plan.MigrationBandwidth is { } bytes ? $"{bytes}B" : "off")}}
              }
              api.socket = {{Quote(plan.ApiSocket(node))}}
              storage {
                {{LabPlan.Storage}} { {{Storage(plan)}} }
              }
              fencing {
                devices {
            """);
        List<NodeName> fenced = plan.HasFenceDevices ? [.. plan.Nodes] : [];
        foreach (var peer in fenced)
            text.Append("      ").Append(Device(plan, peer, powerClient)).Append('\n');
        text.Append("    }\n    nodes {\n");
        foreach (var peer in fenced)
            text.Append(CultureInfo.InvariantCulture, $"      {peer} = [[power-{peer}]]\n");
        text.Append("    }\n  }\n");
        if (plan.Addresses is { } network)
            text.Append(CultureInfo.InvariantCulture, $"  network.migration = \"{network.Network(LabLink.Storage)}\"\n");
        if (!plan.HasQuarantine)
            text.Append("  flap-limit = 0\n");
        if (plan.LeavesFencedOff)
            text.Append("  fencing.after-fence = off\n");
        if (plan.HasWatchdogs)
        {
            var device = Watchdogs.EmulatedPrefix + Path.Combine(plan.MachineDirectory(node), EmulatedWatchdogServer.FileName);
            text.Append(CultureInfo.InvariantCulture, $"  watchdog {{ device = {Quote(device)}, proves-on-virtual-host = on }}\n");
        }

        if (plan.HasTls)
        {
            var tls = plan.Tls(node.Value);
            text.Append(
                CultureInfo.InvariantCulture,
                $"  tls {{ certificate = {Quote(tls.Certificate)}, authority = {Quote(tls.Authority!)} }}\n");
            text.Append(
                CultureInfo.InvariantCulture,
                $"  api {{ listen = {Quote(new Uri(plan.Page(node)).Authority)}, users = {Quote(plan.UsersFile)} }}\n");
        }

        text.Append("}\n");
        // In HOCON the last value wins.
        if (plan.Settings is { } settings)
            text.Append(CultureInfo.InvariantCulture, $"include required(file({Quote(settings)}))\n");
        return text.ToString();
    }

    private static string Storage(LabPlan plan)
    {
        if (!plan.UsesCeph)
            return $"type = dir, path = {Quote(plan.DiskDirectory)}, shared = on";
        var ceph = plan.Ceph.Access;
        return $"type = rbd, pool = {ceph.Pool}, monitors = [{Quote(ceph.Monitors!)}], user = {ceph.User}, "
            + $"keyring = {Quote(ceph.Keyring!)}, config-file = {Quote(ceph.ConfigFile!)}";
    }

    private static string Second(LabPlan plan, NodeName node) =>
        plan.Addresses is { } network ? $", second-address = \"{network.Address(LabLink.Second, LabPlan.Number(node))}\"" : "";

    private static string Device(LabPlan plan, NodeName node, IReadOnlyList<string> powerClient)
    {
        if (plan.UsesIpmi || plan.UsesRedfish || plan.UsesPlugs)
        {
            var plug = PlugSimulator.FirmwareOf(LabPlan.Number(node)) == PlugFirmware.Tasmota ? "tasmota" : "shelly";
            var type = plan.UsesIpmi ? "ipmi"
                : plan.UsesPlugs ? plug
                : $"redfish, fingerprint = \"{RedfishSimulator.FingerprintOf(plan.BmcDirectory(node))}\"";
            return string.Create(
                CultureInfo.InvariantCulture,
                $"power-{node} {{ type = {type}, host = \"{plan.BmcAddress(node)}\", port = {LabPlan.BmcPort}, "
                + $"user = admin, password-file = {Quote(plan.BmcPasswordFile(node))} }}");
        }

        IEnumerable<string> command = [.. powerClient, plan.ControllerSocket];
        return $"power-{node} {{ type = exec, proves-off = on, reads-host = on, "
            + $"command = [{string.Join(", ", command.Select(Quote))}] }}";
    }

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
