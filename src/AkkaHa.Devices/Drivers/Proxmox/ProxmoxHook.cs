using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// The start guard, which runs <c>akkaha</c> (<paramref name="program"/>) through the <see cref="NodeGuard"/>. A guest
/// may still have the hookscript of 0.5.0, which calls the user's and has that script's name in its own.
/// </summary>
internal sealed class ProxmoxHook(ProxmoxHost host, GuardFiles files, string program, IToolRunner tools) : IGuardHook
{
    private const string Snippets = ":snippets/";
    private const string Plain = "local" + Snippets + "akkaha-guard";
    private const string Remedy = "systemctl daemon-reload && systemctl restart akkaha";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(30);

    private readonly NodeGuard _node = new(host, files, program, tools);
    private readonly GuardMarks _marks = new(host);
    private bool? _isProven;

    /// <summary>False if the settings disable the guard.</summary>
    public bool IsInstalled { get; init; } = true;

    public bool StartsPaused => false;

    /// <summary>
    /// A hook's check of a start by the process <paramref name="starter"/>. Returns why the guest must not start, as
    /// the hook must print it, or null if it may. <paramref name="variable"/> reads the environment.
    /// </summary>
    public static async Task<string?> CheckAsync(
        ProxmoxHost host, GuardFiles files, string vmid, int starter, Func<string, string?> variable)
    {
        if (vmid == GuardSocket.Probe)
            return await GuardSocket.AskAsync(files.Socket, GuardSocket.Probe).ConfigureAwait(false);
        bool Matches(GuardEntry entry) => ProxmoxHost.Vmid(entry.Id) == vmid && entry.Uuid == ProxmoxHost.UuidOf(entry.Id);
        if (files.ReadList().Find(Matches) is not { } guest)
            return null;
        if (GuardedStart.Find(host, guest.Id, starter, variable) is not { } start)
            return $"AkkaHa manages {guest.Id}, and finds no Proxmox task that starts it. Run: qm start {vmid}";
        if (start.IsAtBoot)
            return start.Report($"AkkaHa decides when {guest.Id} starts. Switch off its 'Start at boot'.");
        var disks = start.IsMigration ? [] : DisksOf(host, guest.Id);
        var attempt = new StartAttempt(vmid, guest.Uuid, disks, start.Starter, start.IsMigration)
        {
            IsBackup = guest.Id.Kind == ResourceKind.Vm && ProxmoxTask.All(host)
                .Any(task => task.Pid == start.Worker && task is { IsBackup: true, IsRunning: true }),
        };
        return await StartGuard.CheckAsync(files, attempt).ConfigureAwait(false) is { } refusal
            ? start.Report(refusal)
            : null;
    }

    public async Task<Finding> StatusAsync()
    {
        if (!IsInstalled)
            return new(false, "The start guard is off (akkaha.hypervisor.proxmox.hookscript).") { IsOpen = true };
        var finding = await files.VerifyAsync().ConfigureAwait(false);
        if (finding.IsOpen)
            return finding;
        return await _node.ProveAsync(CancellationToken.None).ConfigureAwait(false) is { } failure
            ? new(true, $"The start guard does not work: {failure.TrimEnd('.')}. Run: {Remedy}")
            : new(false, $"{finding.Text} It has refused a probe through LXC and a scope.");
    }

    /// <summary>Why the guard lets a probe pass; null if it does not, or is off.</summary>
    public async Task<string?> FailureAsync(CancellationToken stop)
    {
        // The probes of other processes use the same receipt, so one failure proves nothing.
        var hasFailed = IsInstalled && await _node.ProveAsync(stop).ConfigureAwait(false) is not null;
        return hasFailed ? await _node.ProveAsync(stop).ConfigureAwait(false) : null;
    }

    public async Task<HookAnswer?> CoverAsync(IReadOnlyList<GuardEntry> list, CancellationToken cancellationToken)
    {
        HookAnswer? failure = null;
        try
        {
            var guests = list.Where(entry => entry.Uuid == ProxmoxHost.UuidOf(entry.Id)).Select(entry => entry.Id);
            await (IsInstalled ? _node.CoverAsync(guests, cancellationToken) : _node.RemoveAsync(cancellationToken))
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            failure = new(e.Message, Remedy);
        }

        // Until the first probe, the mark stays as it is: a restart must not change how guests are fenced.
        var isGuarding = IsInstalled && failure is null && _isProven == true;
        if (failure is not null || _isProven is not null || !IsInstalled)
            _marks.Publish(isGuarding ? [ResourceKind.Vm, ResourceKind.Ct] : []);
        return failure;
    }

    public async Task<HookAnswer> FireAsync(CancellationToken cancellationToken)
    {
        var failure = await _node.ProveAsync(cancellationToken).ConfigureAwait(false);
        _isProven = failure is null;
        if (failure is not null)
            return new(failure, Remedy);
        string[] arguments = ["guard", "proxmox-hook", files.DataDirectory, files.RunDirectory, GuardSocket.Probe, "0"];
        var run = await tools.RunAsync(new(program, arguments, ProbeTimeout), cancellationToken).ConfigureAwait(false);
        return new(run.LastWords, Remedy);
    }

    /// <summary>Whether a node may have no other guard for a managed guest, as one with 0.5.0 has not.</summary>
    internal bool NeedsHookscript(ResourceId id, ProxmoxView view) =>
        IsInstalled && !view.HasGoneIn && !view.GuardedKinds.Contains(id.Kind);

    /// <summary>
    /// Writes the hookscript of 0.5.0 if the guest names it, as it may again after a rollback or a restore. Proxmox
    /// refuses a start whose script is missing.
    /// </summary>
    internal void Provide(ProxmoxConfig config, ProxmoxView view)
    {
        if (!IsGuard(config.Hookscript))
            return;
        var last = Unwrap(config.Hookscript) is { } own ? $"exec {Quoted(PathOf(host, own, view))} \"$@\"" : "exit 0";
        var script = IsInstalled ? Script(last) : $"#!/bin/sh\n{last}\n";
        HookFile.Write(PathOf(host, config.Hookscript!, view), script, isExecutable: true);
    }

    internal static bool IsGuard(string? hookscript) => Unwrap(hookscript) != hookscript;

    /// <summary>Extracts the user's own hookscript from a guest's setting.</summary>
    internal static string? Unwrap(string? hookscript) => hookscript?.Split('+', 3) switch
    {
        [Plain] => null,
        [Plain, var storage, var file] => storage + Snippets + file,
        _ => hookscript,
    };

    internal static string PathOf(ProxmoxHost host, string volume, ProxmoxView view) =>
        volume.Split(Snippets) is [var name, var file] && !file.Contains('/', StringComparison.Ordinal)
        && view.Storages.TryGetValue(name, out var storage)
            ? $"{host.Root}{storage.DirectoryOf("snippets", "snippets")}/{file}"
            : throw new IOException($"its hookscript {volume} is no snippet on a known storage");

    // A start applies the pending changes, so the cluster may not know these disks yet.
    private static List<string> DisksOf(ProxmoxHost host, ResourceId id)
    {
        try
        {
            var view = ProxmoxView.Read(host, only: id);
            return view.Local(id) is { } config
                ? [.. GuardEntry.Of(new GuestSummary(config, view).Describe(default, acceptsDataLoss: false)).Disks]
                : [];
        }
        catch (IOException)
        {
            // The CRM still judges the disks that it knows.
            return [];
        }
    }

    private string Script(string last) => $"""
        #!/bin/sh
        # AkkaHa's start guard, written by its daemon. It passes all guests that AkkaHa does not manage.
        akkaha={Quoted(program)}
        case "$2" in
        pre-start)
            if [ -e "$akkaha" ] && grep -qsE "^(vm|ct):$1 " {Quoted(files.List)}; then
                "$akkaha" guard proxmox-hook {Quoted(files.DataDirectory)} {Quoted(files.RunDirectory)} "$1" "$PPID" ||
                    exit 1
            fi ;;
        post-start)
            rm -f {Quoted(new PendingStarts(files.RunDirectory).DirectoryPath)}/"$1{PendingStarts.Suffix}" ;;
        esac
        {last}

        """;

    private static string Quoted(string word) => GuardFiles.Quoted(word);
}
