using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Tries the undocumented parts of the installed Proxmox that AkkaHa relies on. It changes nothing.</summary>
internal sealed class ProxmoxInterfaces(ProxmoxHost host, IToolRunner tools)
{
    // Should a new Proxmox write in another way than ha-check.pl intercepts, no request must reach the real queue.
    private const string ReadOnly = "mount -o remount,bind,ro \"$0\" && exec \"$@\"";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private static readonly ResourceId _guest = ResourceId.Vm(999_999_999);

    private static readonly string[] _calls =
    [
        "vm start timeout", "vm shutdown timeout", "vm stop", "ct start", "ct shutdown timeout", "ct stop",
        "vm migrate target force with-local-disks online bwlimit migration_network", "ct migrate target",
    ];

    /// <summary>A command of ha-manager, and whether a request means the same.</summary>
    private sealed record Sample(string Command, Func<HaRequest, bool> IsUnderstood);

    /// <summary>What does not work as AkkaHa expects; empty if all does.</summary>
    public async Task<List<string>> FailuresAsync(ProxmoxView view) =>
    [
        .. await CallFailuresAsync().ConfigureAwait(false),
        .. await HaFailuresAsync(view.Self).ConfigureAwait(false),
        .. HaExclusion.Units.Where(unit => view.HasGoneIn && !host.IsMasked(unit)).Select(u => $"{u} is not masked"),
        .. Mentions("QemuServer.pm", "enter_systemd_scope")
            ? (string[])[]
            : ["VMs no longer start in a systemd scope, so the start guard does not see them"],
    ];

    private async Task<IEnumerable<string>> CallFailuresAsync()
    {
        string[] arguments = ["-e", ProxmoxHelper.Source("helper.pl"), "--", "check", .. _calls];
        var answer = await tools.AskAsync(host.Perl, arguments, Timeout).ConfigureAwait(false);
        return answer.Problem is { } problem ? [problem] : Lines(answer.Output).Distinct();
    }

    private async Task<IEnumerable<string>> HaFailuresAsync(string node)
    {
        var samples = Samples(node).ToList();
        string[] arguments =
        [
            "--mount", "sh", "-c", ReadOnly, host.Etc, host.Perl, "-e", ProxmoxHelper.Source("ha-check.pl"), "--",
            node, $"{_guest}", .. samples.Select(sample => sample.Command),
        ];
        var answer = await tools.AskAsync(host.Root + "/usr/bin/unshare", arguments, Timeout).ConfigureAwait(false);
        if (answer.Problem is { } problem)
            return [$"the requests of ha-manager cannot be tried: {problem}"];
        var lines = Lines(answer.Output);
        var locks = lines.Skip(samples.Count).ToList();
        return samples.Zip(lines, Failure).OfType<string>().Concat(
            locks.SequenceEqual([HaLocks.Manager, HaLocks.Agent(node)])
                ? []
                : [$"its HA daemons take the locks '{string.Join(' ', locks)}', which are not the pinned ones"]);
    }

    private static string? Failure(Sample sample, string result) => result.Split('\t') switch
    {
        [HaFolder.Domain, "ha/crm_commands", var line] when sample.IsUnderstood(HaParser.Request(line)) => null,
        [HaFolder.Domain, "ha/crm_commands", var line] =>
            $"'ha-manager {sample.Command}' queues '{line}', which AkkaHa does not understand",
        [var domain, var file, _] => $"ha-manager queues its requests in {file}, under the lock '{domain}'",
        _ => $"'ha-manager {sample.Command}' cannot be tried: {result}",
    };

    private IEnumerable<Sample> Samples(string node)
    {
        bool Moves(HaRequest request, MoveKind kind) =>
            request is HaRequest.Move move && (move.Id, move.Target.Value, move.Kind) == (_guest, node, kind);

        yield return new($"migrate {_guest} {node}", request => Moves(request, MoveKind.Migrate));
        yield return new($"relocate {_guest} {node}", request => Moves(request, MoveKind.Relocate));
        yield return new(
            $"crm-command stop {_guest} 60",
            request => request is HaRequest.Stop { Timeout.TotalSeconds: 60 } stop && stop.Id == _guest);
        yield return new(
            $"crm-command node-maintenance enable {node}",
            request => request is HaRequest.Maintenance { Enable: true });
        yield return new(
            $"crm-command node-maintenance disable {node}",
            request => request is HaRequest.Maintenance { Enable: false });
        if (Mentions("HA/Resources/PVEVM.pm", "migrate_options"))
        {
            yield return new(
                $"migrate {_guest} {node} --{MigrationOptions.Conntrack} 1",
                request => Moves(request, MoveKind.Migrate));
        }

        if (Mentions("CLI/ha_manager.pm", "disarm-ha"))
        {
            yield return new(
                "crm-command disarm-ha freeze", request => request is HaRequest.Disarm { FreezesGuests: true });
            yield return new("crm-command arm-ha", request => request is HaRequest.Arm);
        }
    }

    private bool Mentions(string module, string word) =>
        ProxmoxHost.Lines($"{host.Modules}/{module}").Any(line => line.Contains(word, StringComparison.Ordinal));

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
