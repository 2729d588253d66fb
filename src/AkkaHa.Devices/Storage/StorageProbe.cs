using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Writes and reads a small record on a storage, bypassing the caches if the file system allows it. It uses a separate
/// process, so that a hung mount blocks nothing else. No new probe starts while one still hangs.
/// </summary>
internal sealed class StorageProbe(StorageDefinition storage, NodeName node, IToolRunner tools, TimeProvider time)
    : IStorageProbe
{
    private const int RecordLength = 4096;

    // dd is on every host, starts in a millisecond, supports O_DIRECT, and names the file and the cause in its errors.
    // The output is the record, then the space. If the share denies root, the probe runs as the directory's owner, by
    // the same rule as ShareOwner.
    private const string Script = """
        dir=$1/.akkaha as=
        [ -d "$dir" ] || dir=$1
        if [ -d "$dir" ] && ! [ -w "$dir" ] && [ "$(id -u)" = 0 ]; then
          as=$(stat -L -c 'setpriv --reuid %u --regid %g --clear-groups' "$dir")
        fi
        marker=$1/.akkaha/mounted
        if [ "$4" = seen ] && ! $as test -e "$marker" &&
            [ -z "$($as find "$1/" -name .akkaha -prune -o ! -type d -print -quit 2> /dev/null)" ]; then
            echo "it has become empty, so its share is not mounted. Mount it, or if it is new: mkdir -p $marker" >&2
            exit 1
        fi
        [ -d "$1/.akkaha" ] || $as mkdir -p "$1/.akkaha" || exit 1
        [ -z "$4" ] || [ -e "$marker" ] || $as mkdir "$marker" 2> /dev/null
        $as dd of="$2" bs=4096 count=1 conv=notrunc,fsync iflag=fullblock oflag="$3" status=none || exit 1
        $as dd if="$2" bs=4096 count=1 iflag="$3" status=none || exit 1
        exec stat -f -c '%S %b %f' "$1"
        """;

    // Block storages have no place for a record outside a guest's disk. For Ceph the probe lists the pool, which needs
    // the OSDs. rbd exits with the errno, and only EIO, ESHUTDOWN and ETIMEDOUT mean that the cluster does not respond.
    // Otherwise the probe reads devices with direct I/O, those in a directory until one responds: a missing LUN says
    // nothing about the others. A volume group without an active volume has no directory, so LVM reads its disks.
    private const string BlockScript = """
        if [ "$2" = Rbd ] && command -v rbd > /dev/null; then
          said=$(rbd ls --pool "${1##*/}" 2>&1 > /dev/null)
          case $? in
            0) exit 0 ;;
            5 | 108 | 110) echo "$said" >&2; exit 1 ;;
          esac
          [ -e "$1" ] || { echo "$said (set the storage's pool, user and keyring)" >&2; exit 1; }
        fi
        if [ "$2" = Lvm ] && ! [ -e "$1" ] && command -v vgs > /dev/null; then exec vgs "${1##*/}" > /dev/null; fi
        how='of=/dev/null bs=4096 count=1 iflag=direct status=none'
        [ -d "$1" ] || exec dd if="$1" $how
        ls "$1" > /dev/null || exit 1
        failed=0
        for one in "$1"/*; do
          [ -b "$one" ] || continue
          dd if="$one" $how && exit 0
          failed=1
        done
        exit $failed
        """;

    // The messages of dash, busybox and bash. Bash retries for longer than a probe may take.
    private static readonly string[] _cannotFork = ["Cannot fork", "can't fork", ": fork: "];

    // Some file systems do not support O_DIRECT.
    private string _caching = "direct";
    private WatchedProcess? _hanging;
    private long _count;

    public StorageDefinition Storage => storage;

    /// <summary>Set for a shared directory that names no mount point.</summary>
    public ShareMemory? Memory { get; init; }

    public static IStorageProbe For(
        StorageDefinition storage, IEnumerable<StorageDefinition> all, NodeName node,
        IToolRunner tools, TimeProvider time, string? dataDirectory = null)
    {
        IStorageProbe probe = storage switch
        {
            { Ceph: { } pool } => new CephProbe(storage, pool, time),
            { Iscsi: { } target } => new IscsiProbe(storage, target, tools),
            { IsShared: true, HasFiles: true, MountPoint: null } when dataDirectory is not null =>
                new StorageProbe(storage, node, tools, time) { Memory = new(dataDirectory, storage) },
            _ => new StorageProbe(storage, node, tools, time),
        };
        return RecordCheck.For(storage, all, node, time) is { } check ? new RecordCheckingProbe(probe, check) : probe;
    }

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        if (_hanging is { HasExited: false } hanging)
            return new ProbeResult(
                false,
                TimeSpan.Zero,
                $"{storage.Name} ({storage.Path}): an earlier probe still hangs (process {hanging.Id}).");
        if (Mounts.Problem(storage) is { } problem)
            return new ProbeResult(false, TimeSpan.Zero, $"{storage.Name}: {problem}.");
        var started = time.GetTimestamp();
        var record = string.Create(CultureInfo.InvariantCulture, $"{node} {++_count} {started}").PadRight(RecordLength, '.');
        var result = await RunAsync(record, deadline, cancellationToken).ConfigureAwait(false);
        var rejectsDirectIo = _caching == "direct" && storage.HasFiles && !result.Succeeded
            && result.Error.Contains("Invalid argument", StringComparison.Ordinal);
        if (rejectsDirectIo)
        {
            _caching = "nocache";
            result = await RunAsync(record, deadline, cancellationToken).ConfigureAwait(false);
            if (!result.Succeeded)
                _caching = "direct";
        }

        _hanging = result.LeftBehind;
        if (!result.Succeeded && _cannotFork.Any(words => result.Error.Contains(words, StringComparison.Ordinal)))
            throw new IOException(result.LastWords);
        if (result.TimedOut)
            return new ProbeResult(
                false,
                result.Elapsed,
                FormattableString.Invariant(
                    $"{storage.Name} ({storage.Path}) did not answer within {deadline.TotalSeconds:0.#} s."));
        if (!result.Succeeded)
            return new ProbeResult(
                false, result.Elapsed, $"{storage.Name} ({storage.Path}) failed: {result.LastWords}{Advice(result)}");
        Memory?.Remember();
        var probe = new ProbeResult(true, result.Elapsed);
        if (!storage.HasFiles)
            return probe;
        return result.Output.StartsWith(record, StringComparison.Ordinal)
            ? WithSpace(probe, result.Output[record.Length..])
            : new ProbeResult(
                false,
                result.Elapsed,
                $"{storage.Name}: the data read back from {File} differs from the data written");
    }

    private string Advice(ToolResult failed) =>
        storage.HasFiles && failed.Error.Contains("Permission denied", StringComparison.Ordinal)
            ? ". If the export squashes root, create .akkaha in it on the server, and run: chown -R nobody .akkaha"
            : "";

    private string Marking => Memory is null ? "" : Memory.WasSeen ? "seen" : "new";

    private string File => $"{storage.Path}/.akkaha/probe-{node}";

    private Task<ToolResult> RunAsync(string record, TimeSpan deadline, CancellationToken cancellationToken) => tools.RunAsync(
        storage.HasFiles
            ? new ToolCommand("sh", ["-c", Script, "storage-probe", storage.Path, File, _caching, Marking], deadline)
            { Input = record }
            : new ToolCommand("sh", ["-c", BlockScript, "storage-probe", storage.Path, storage.Type.ToString()], deadline),
        cancellationToken);

    // "%S %b %f": fragment size, blocks, free blocks
    private static ProbeResult WithSpace(ProbeResult probe, string output)
    {
        var numbers = output.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(text =>
                long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1)
            .ToList();
        return numbers is [> 0 and var size, >= 0 and var blocks, >= 0 and var free]
            ? probe with { TotalBytes = size * blocks, UsedBytes = size * (blocks - free) }
            : probe;
    }
}
