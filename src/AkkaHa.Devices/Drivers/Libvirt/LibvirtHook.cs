using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using static AkkaHa.Devices.Host.Guard.GuardFiles;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The script through which libvirt calls the start guard.</summary>
internal sealed partial class LibvirtHook(
    GuardFiles files, string uri, IToolRunner tools, string path = LibvirtHook.DefaultPath) : IGuardHook
{
    /// <summary>Libvirt 6.5 and later runs every script in this directory, so the administrator's hooks stay.</summary>
    public const string DefaultPath = "/etc/libvirt/hooks/qemu.d/akkaha";

    /// <summary>The exit code of a refusal. Any other failure means that the program itself is broken.</summary>
    public const int Refused = 10;

    internal const string ProbeDomain = "akkaha-guard-probe";
    internal const string IncomingSuffix = ".incoming";
    internal const string RestoringSuffix = ".restoring";

    private const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private (DateTime ChangedAt, ImmutableList<Guid> Guests)? _defined;

    /// <summary>Where libvirt keeps its persistent domains.</summary>
    public string Definitions { get; init; } = "/etc/libvirt/qemu";

    public bool IsInstalled => BestEffort.Read(() =>
        File.Exists(path) && !OperatingSystem.IsWindows()
        && File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute)
        && File.ReadAllText(path).Contains(Directories, StringComparison.Ordinal));

    private string Directories => $"{Quoted(files.DataDirectory)} {Quoted(files.RunDirectory)}";

    /// <summary>A domain without devices, which every host can run.</summary>
    public static string EmptyDomain(string name) =>
        $"<domain type='qemu'><name>{name}</name><memory unit='MiB'>16</memory><os><type>hvm</type></os>"
        + "<devices><controller type='usb' model='none'/><memballoon model='none'/></devices></domain>";

    /// <summary>Writes the script. Libvirt notices its first hook only after a reload or restart.</summary>
    /// <param name="program">The command that runs <c>akkaha</c>.</param>
    public void Install(IEnumerable<string> program) => Write(Script(string.Join(' ', program.Select(Quoted))));

    public async Task<Finding> StatusAsync() => IsInstalled
        ? await files.VerifyAsync().ConfigureAwait(false)
        : new(true, "No start guard is installed: virsh can start a guest twice. Run: akkaha guard install");

    public void Upgrade()
    {
        var installed = File.ReadAllText(path);
        if (Program().Match(installed) is { Success: true } found && Script(found.Value) is var script && script != installed)
            Write(script);
    }

    private void Write(string script)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!File.Exists(path) || File.ReadAllText(path) != script)
            AtomicFile.Write(path, script, FileStyle.Durable);
        using var file = File.OpenHandle(path);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, Executable);
        RandomAccess.FlushToDisk(file);
    }

    public async Task<HookAnswer> FireAsync(CancellationToken cancellationToken)
    {
        string[] create = ["create", "/dev/stdin", "--paused", "--autodestroy"];
        var answer = await new Virsh(uri, tools)
            .RunAsync(EmptyDomain(ProbeDomain), ProbeTimeout, cancellationToken, create).ConfigureAwait(false);
        return answer.IsAnswered
            ? new(answer.Problem ?? "libvirt has not loaded the hook")
            : new($"{answer.Problem}", "systemctl restart libvirtd || systemctl restart virtqemud");
    }

    // Read from libvirt's files, which costs no process. It replaces them by renaming, which touches the directory.
    public ImmutableList<Guid> DefinedGuests()
    {
        var changedAt = Directory.GetLastWriteTimeUtc(Definitions);
        if (_defined is { } last && last.ChangedAt == changedAt)
            return last.Guests;
        ImmutableList<Guid> guests =
        [
            .. from file in Directory.Exists(Definitions) ? Directory.GetFiles(Definitions, "*.xml") : []
               let found = Uuid().Match(BestEffort.ReadText(file) ?? "")
               where found.Success
               select Guid.Parse(found.ValueSpan),
        ];
        _defined = (changedAt, guests);
        return guests;
    }

    public async Task<string?> StartDelayedAsync(Guid guest, CancellationToken cancellationToken)
    {
        var virsh = new Virsh(uri, tools);
        var active = await virsh.RunAsync(ProbeTimeout, cancellationToken, "list", "--uuid").ConfigureAwait(false);
        if (active.Problem is { } problem)
            throw new IOException(problem);
        if (active.Output.Contains($"{guest}", StringComparison.Ordinal))
            return null;
        var started = await virsh.RunAsync(StartTimeout, cancellationToken, "start", $"{guest}").ConfigureAwait(false);
        return started.Problem;
    }

    private string Script(string program) => $$"""
        #!/bin/sh
        # AkkaHa's start guard. Written by 'akkaha guard install'; remove it with 'akkaha guard uninstall'.
        list={{Quoted(files.List)}}
        pending={{Quoted(new PendingStarts(files.RunDirectory).DirectoryPath)}}
        umask 077
        # AppArmor lets libvirtd run only some programs, but the shell is one of them and runs unconfined.
        run() { /bin/sh -c 'exec "$@"' sh "$@"; }
        note() { [ -s "$list" ] && { [ -d "$pending" ] || run mkdir -p "$pending"; } && printf '' >"$pending/$1"; }
        case "$2" in
        migrate) note "$1{{IncomingSuffix}}" ;;
        restore) note "$1{{RestoringSuffix}}" ;;
        started | release)
            for mark in "$pending/$1{{PendingStarts.Suffix}}" "$pending/$1{{IncomingSuffix}}" \
                "$pending/$1{{RestoringSuffix}}"; do
                [ ! -e "$mark" ] || run rm -f "$mark" || printf '' >"$mark"
            done ;;
        prepare)
            [ -e "$list" ] || [ "$1" = {{ProbeDomain}} ] || exit 0
            xml= uuid=
            while IFS= read -r line || [ -n "$line" ]; do
                xml="$xml$line
        "
                case $line in *'<uuid>'*'</uuid>') line=${line%'</uuid>'}; [ -n "$uuid" ] || uuid=${line#*'<uuid>'} ;; esac
            done
            printf %s "$xml" | run {{program}} guard libvirt-hook {{Directories}} "$PPID"
            case $? in 0) exit 0 ;; {{Refused}}) exit 1 ;; esac
            # The program is broken. Unmanaged domains must still start, so the shell decides without any other program.
            [ -n "$uuid" ] || exit 0
            while IFS= read -r entry || [ -n "$entry" ]; do
                case $entry in *" $uuid"*)
                    echo "AkkaHa manages this domain, and its start guard failed. Run: akkaha guard install" >&2
                    exit 1 ;;
                esac
            done <"$list" ;;
        esac
        # Nothing else may fail: libvirt kills a running guest whose 'reconnect' hook fails.
        exit 0

        """;

    [GeneratedRegex(@"(?<=\| (/usr/bin/env|run) )'.*'(?= guard libvirt-hook )")]
    private static partial Regex Program();

    [GeneratedRegex("(?<=<uuid>)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(?=</uuid>)")]
    private static partial Regex Uuid();
}
