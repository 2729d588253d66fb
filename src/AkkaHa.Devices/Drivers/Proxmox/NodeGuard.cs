using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// The start guard outside the guests' configurations: an LXC hook for all containers, and for each VM a unit that its
/// scope requires. <c>packaging/debian/postrm</c> removes the same files.
/// </summary>
internal sealed class NodeGuard(ProxmoxHost host, GuardFiles files, string program, IToolRunner tools)
{
    private const string Probe = "akkaha-probe";
    private const string DropInName = "akkaha-guard.conf";
    private const string Header = "# AkkaHa's start guard, written by its daemon.";
    private const string DropIn = $"""
        {Header}
        [Unit]
        Requires=akkaha-guard@%N.service
        After=akkaha-guard@%N.service

        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    // Null until this process has made systemd reload: an earlier one may have ended before it did.
    private ImmutableSortedSet<string>? _loaded;

    private string ScriptPath => host.Root + "/usr/libexec/akkaha-guard";

    private string LxcConfigs => host.Root + "/usr/share/lxc/config";

    // It sorts before Proxmox's own hook, which mounts the container's volumes.
    private string LxcHookPath => LxcConfigs + "/common.conf.d/00-akkaha.conf";

    private string Units => host.Root + "/etc/systemd/system";

    private string UnitPath => Units + "/akkaha-guard@.service";

    private string ProbeReceipt => Path.Combine(files.RunDirectory, "guard-probe-refused");

    private string Script => $"""
        #!/bin/sh
        {Header} It passes all guests that AkkaHa does not manage.
        akkaha={GuardFiles.Quoted(program)}
        case "$1" in
        vm) id="$2" starter={GuardedStart.Unknown} ;;
        ct) id="$LXC_NAME" starter="$PPID" ;;
        *) exec rm -f {GuardFiles.Quoted(PendingDirectory)}/"$LXC_NAME{PendingStarts.Suffix}" ;;
        esac
        if [ "$id" = {Probe} ]; then
            touch {GuardFiles.Quoted(ProbeReceipt)}
            exit 1
        fi
        [ -e "$akkaha" ] && grep -qs "^$1:$id " {GuardFiles.Quoted(files.List)} || exit 0
        exec "$akkaha" guard proxmox-hook {GuardFiles.Quoted(files.DataDirectory)} \
            {GuardFiles.Quoted(files.RunDirectory)} "$id" "$starter"

        """;

    private string PendingDirectory => new PendingStarts(files.RunDirectory).DirectoryPath;

    private string LxcHook => $"""
        {Header}
        lxc.hook.pre-start = {ScriptPath} ct
        lxc.hook.start-host = {ScriptPath} started

        """;

    private string Unit => $"""
        {Header}
        # Do not stop this unit: systemd would stop the VM's scope too.
        [Unit]
        Description=AkkaHa start guard for VM %i
        DefaultDependencies=no
        StartLimitIntervalSec=0
        CollectMode=inactive-or-failed

        [Service]
        Type=oneshot
        Slice=system.slice
        ExecStart={ScriptPath} vm %i

        """;

    /// <exception cref="IOException">A file cannot be written, or systemd does not reload.</exception>
    public Task CoverAsync(IEnumerable<ResourceId> guests, CancellationToken stop)
    {
        // A hook or unit whose script is missing would refuse every start.
        HookFile.Write(ScriptPath, Script, isExecutable: true);
        HookFile.Write(LxcHookPath, LxcHook);
        return LoadAsync([Probe, .. guests.Where(id => id.Kind == ResourceKind.Vm).Select(ProxmoxHost.Vmid)], stop);
    }

    /// <inheritdoc cref="CoverAsync" />
    public async Task RemoveAsync(CancellationToken stop)
    {
        await LoadAsync([], stop).ConfigureAwait(false);
        Remove(LxcHookPath);
        Remove(ScriptPath);
    }

    /// <summary>Has LXC and systemd try a start that the guard refuses. Returns what went wrong, or null.</summary>
    public async Task<string?> ProveAsync(CancellationToken stop)
    {
        // The second hook stops the probe, which has no root file system, if the guard does not.
        string[] container =
        [
            "--foreground", "--name", Probe, "--lxcpath", files.RunDirectory, "--rcfile", LxcConfigs + "/common.conf",
            "--define", $"lxc.hook.pre-start=/bin/sh -c 'rm -f \"$0\"; false' {GuardFiles.Quoted(ProbeReceipt)}",
            "--", "/bin/true",
        ];
        string[] scope = ["--quiet", "--scope", "--unit", Probe, "/bin/true"];
        return await ProveAsync("lxc-start", container, LxcHookPath, stop).ConfigureAwait(false)
            ?? await ProveAsync("systemd-run", scope, UnitPath, stop).ConfigureAwait(false);
    }

    private async Task<string?> ProveAsync(string tool, string[] arguments, string hook, CancellationToken stop)
    {
        Directory.CreateDirectory(files.RunDirectory);
        File.Delete(ProbeReceipt);
        try
        {
            var command = new ToolCommand($"{host.Root}/usr/bin/{tool}", arguments, Timeout);
            var result = await tools.RunAsync(command, stop).ConfigureAwait(false);
            return result.Succeeded ? $"{tool} has started a probe that {hook} must refuse"
                : File.Exists(ProbeReceipt) ? null
                : $"{tool} was not stopped by {hook}: {result.LastWords}";
        }
        catch (ToolMissingException e)
        {
            return e.Message;
        }
    }

    private async Task LoadAsync(ImmutableSortedSet<string> scopes, CancellationToken stop)
    {
        var (present, hasUnit) = (Scopes(), File.Exists(UnitPath));
        if (scopes.IsEmpty && present.IsEmpty && !hasUnit)
            return;
        var isLoaded = _loaded?.SetEquals(scopes) == true;
        _loaded = null;
        foreach (var scope in present.Except(scopes))
            RemoveDropIn(scope);
        if (scopes.IsEmpty)
            Remove(UnitPath);
        else
            isLoaded &= !HookFile.Write(UnitPath, Unit);
        foreach (var scope in scopes)
            isLoaded &= !HookFile.Write(DropInOf(scope), DropIn);
        // systemd ignores a drop-in until it has reloaded.
        if (!isLoaded && await tools.RunAsync(new(host.Systemctl, ["daemon-reload"], Timeout), stop)
            .ConfigureAwait(false) is { Succeeded: false } failed)
            throw new IOException($"'systemctl daemon-reload' failed: {failed.LastWords}");
        _loaded = scopes;
    }

    private ImmutableSortedSet<string> Scopes() =>
    [
        .. from directory in Directory.Exists(Units) ? Directory.GetDirectories(Units, "*.scope.d") : []
           where File.Exists(Path.Combine(directory, DropInName))
           select Path.GetFileName(directory)[..^".scope.d".Length],
    ];

    private string DropInOf(string scope) => $"{Units}/{scope}.scope.d/{DropInName}";

    private void RemoveDropIn(string scope)
    {
        var directory = Path.GetDirectoryName(DropInOf(scope))!;
        if (Remove(DropInOf(scope)) && !Directory.EnumerateFileSystemEntries(directory).Any())
            Directory.Delete(directory);
    }

    private static bool Remove(string path)
    {
        if (!File.Exists(path))
            return false;
        AtomicFile.DeleteDurably(path);
        return true;
    }
}
