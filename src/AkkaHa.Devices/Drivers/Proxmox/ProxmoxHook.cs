using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Drivers.Guard;
using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// The start guard as a hookscript, which runs <c>akkaha</c> (<paramref name="program"/>). A guest can have only one,
/// so the guard calls the user's hookscript and includes that script's name in its own. Snapshots, backups and clones
/// thus keep both.
/// </summary>
internal sealed class ProxmoxHook(ProxmoxHost host, GuardFiles files, string program, IToolRunner tools) : IGuardHook
{
    private const string Snippets = ":snippets/";
    private const string Plain = "local" + Snippets + "akkaha-guard";
    private const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(30);
    private static readonly Lock _writing = new();

    /// <summary>False if the settings disable the guard. Otherwise the driver writes and assigns the scripts.</summary>
    public bool IsInstalled { get; init; } = true;

    public async Task<Finding> StatusAsync() => IsInstalled
        ? await files.VerifyAsync().ConfigureAwait(false)
        : new(false, "The start guard is off (akkaha.hypervisor.proxmox.hookscript).") { IsOpen = true };

    public string DataDirectory => files.DataDirectory;

    public bool StartsPaused => false;

    /// <summary>
    /// The <c>pre-start</c> phase, run by the process <paramref name="worker"/>. Returns why the guest must not start,
    /// or null if it may. <paramref name="variable"/> reads the environment.
    /// </summary>
    public static Task<string?> CheckAsync(
        ProxmoxHost host, GuardFiles files, string vmid, int worker, Func<string, string?> variable)
    {
        if (vmid == GuardSocket.Probe)
            return GuardSocket.AskAsync(files.Socket, GuardSocket.Probe);
        bool Matches(GuardEntry entry) => ProxmoxHost.Vmid(entry.Id) == vmid && entry.Uuid == ProxmoxHost.UuidOf(entry.Id);
        if (files.ReadList().Find(Matches) is not { } guest)
            return Task.FromResult<string?>(null);
        if (variable("PVE_LOG_ID") == "pve-guests")
            return Task.FromResult<string?>($"AkkaHa decides when {guest.Id} starts. Switch off its 'Start at boot'.");
        var isMigration = !string.IsNullOrEmpty(variable("PVE_MIGRATED_FROM"));
        return StartGuard.CheckAsync(files, new(vmid, guest.Uuid, [], worker, isMigration)
        {
            IsBackup = guest.Id.Kind == ResourceKind.Vm
                && ProxmoxTask.All(host).Any(task => task.Pid == worker && task is { IsBackup: true, IsRunning: true }),
        });
    }

    public async Task<HookAnswer> FireAsync(CancellationToken cancellationToken)
    {
        string[] arguments = ["guard", "proxmox-hook", files.DataDirectory, files.RunDirectory, GuardSocket.Probe, "0"];
        var run = await tools.RunAsync(new(program, arguments, ProbeTimeout), cancellationToken).ConfigureAwait(false);
        return new(run.LastWords);
    }

    /// <summary>A refusal as the hookscript prints it, so that it reaches the log of the user's task.</summary>
    /// <remarks>Of the output of a migration's target, Proxmox relays only the lines with this prefix.</remarks>
    public static string Line(string refusal, Func<string, string?> variable) =>
        string.IsNullOrEmpty(variable("PVE_MIGRATED_FROM")) ? refusal : $"QEMU: {refusal}";

    internal static bool IsGuard(string? hookscript) => Unwrap(hookscript) != hookscript;

    /// <summary>Extracts the user's own hookscript from a guest's setting.</summary>
    internal static string? Unwrap(string? hookscript) => hookscript?.Split('+', 3) switch
    {
        [Plain] => null,
        [Plain, var storage, var file] => storage + Snippets + file,
        _ => hookscript,
    };

    /// <summary>Writes the script that guards a guest with this setting, and returns the guest's new setting.</summary>
    internal string? Provide(string? hookscript, ProxmoxView view)
    {
        var own = Unwrap(hookscript);
        if (!IsInstalled && own == hookscript)
            return own;
        // Proxmox refuses a start whose script is missing, so a pass-through script stays until the setting is removed.
        var last = own is null ? "exit 0" : $"exec {Quoted(PathOf(host, own, view))} \"$@\"";
        var script = IsInstalled ? Script(last) : $"#!/bin/sh\n{last}\n";
        var volume = own is null ? Plain : $"{Plain}+{own.Replace(Snippets, "+", StringComparison.Ordinal)}";
        var path = PathOf(host, volume, view);
        lock (_writing)
        {
            if (!File.Exists(path) || File.ReadAllText(path) != script)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                DurableFile.Replace(path, script);
            }

            if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(path) != Executable)
                File.SetUnixFileMode(path, Executable);
        }

        return IsInstalled ? volume : own;
    }

    internal static string PathOf(ProxmoxHost host, string volume, ProxmoxView view) =>
        volume.Split(Snippets) is [var name, var file] && !file.Contains('/', StringComparison.Ordinal)
        && view.Storages.TryGetValue(name, out var storage)
            ? $"{host.Root}{storage.DirectoryOf("snippets", "snippets")}/{file}"
            : throw new IOException($"its hookscript {volume} is no snippet on a known storage");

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
