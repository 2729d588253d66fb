using System.Globalization;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>A volume group. <c>Revision</c> changes with its metadata, whichever host changes that.</summary>
internal sealed record VolumeGroup(string Name, string Revision, IReadOnlyList<string> PhysicalVolumes)
{
    /// <summary>Whether lvmlockd keeps two hosts from activating a volume exclusively.</summary>
    public bool HasLocks { get; init; }

    /// <summary>Empty unless they were listed.</summary>
    public IReadOnlyList<LogicalVolume> Volumes { get; init; } = [];

    /// <summary>The volume at a path in the group's directory or in <c>/dev/mapper</c>.</summary>
    public LogicalVolume? VolumeAt(string path)
    {
        static string Mapped(string name) => name.Replace("-", "--", StringComparison.Ordinal);
        return Volumes.FirstOrDefault(volume => path == $"/dev/mapper/{Mapped(Name)}-{Mapped(volume.Name)}"
            || path.EndsWith($"/{Name}/{volume.Name}", StringComparison.Ordinal));
    }
}

/// <summary>A volume. <c>Type</c> is its segment type, such as <c>linear</c>, or its role in a snapshot.</summary>
internal sealed record LogicalVolume(string Name, string Type)
{
    /// <summary>All other types keep metadata in the kernel of the host that has activated them.</summary>
    public bool IsPlain => Type is "linear" or "striped";
}

/// <summary>LVM's commands. Volumes are named by their paths.</summary>
internal sealed class Lvm(IToolRunner tools)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The volume groups that this host sees; none if LVM fails or is not installed.</summary>
    public async Task<List<VolumeGroup>> GroupsAsync(string? name = null, CancellationToken cancellationToken = default)
    {
        const string Fields = "vg_name,vg_seqno,vg_lock_type,pv_name";
        var report = await ReportAsync("vgs", Fields, name, cancellationToken).ConfigureAwait(false);
        return
        [
            .. from row in report.Rows
               where row.Length == 4
               group row by row[0] into rows
               let first = rows.First()
               select new VolumeGroup(rows.Key, first[1], [.. rows.Select(row => row[3])])
               {
                   HasLocks = first[2] is "sanlock" or "dlm",
               },
        ];
    }

    /// <summary>
    /// Whether hosts activate a group at boot; null if LVM does not say. Before 2.03.12 it lacks the field, and rejects
    /// any report that names it.
    /// </summary>
    public async Task<bool?> IsAutoActivatedAsync(string group)
    {
        var report = await ReportAsync("vgs", "vg_autoactivation", group, CancellationToken.None).ConfigureAwait(false);
        return report.Problem is null ? !string.IsNullOrWhiteSpace(report.Output) : null;
    }

    /// <summary>The volumes of a group; none if LVM fails.</summary>
    public async Task<List<LogicalVolume>> VolumesAsync(string group)
    {
        // A snapshot and its origin have linear segments.
        static string TypeOf(string segments, string attributes) => attributes switch
        {
            ['s' or 'S', ..] => "snapshot",
            ['o' or 'O', ..] => "snapshot origin",
            _ => segments,
        };

        const string Fields = "lv_name,segtype,lv_attr";
        var report = await ReportAsync("lvs", Fields, group, CancellationToken.None).ConfigureAwait(false);
        var rows = report.Rows.Where(row => row.Length == 3);
        return [.. rows.Select(row => new LogicalVolume(row[0], TypeOf(row[1], row[2]))).Distinct()];
    }

    /// <summary>
    /// Where a linear volume begins, so that it can be read without being activated; null if unknown.
    /// </summary>
    public async Task<(string Device, long Offset)?> StartOfAsync(string volume)
    {
        const string Fields = "lv_path,lv_dm_path,seg_start,segtype,pv_name,pe_start,pvseg_start,vg_extent_size";
        string[] arguments = ["--segments", "--units", "b", "--nosuffix", .. Report(Fields)];
        var report = await tools.AskAsync("pvs", arguments, Timeout).ConfigureAwait(false);
        static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
        return report.Rows.FirstOrDefault(row => row is [_, _, "0", "linear", ..] && row[..2].Contains(volume))
            is [_, _, _, _, var device, var first, var extent, var extentSize]
                ? (device, Number(first) + (Number(extent) * Number(extentSize)))
                : null;
    }

    /// <summary>
    /// Activates a volume with its current mapping. LVM leaves an active volume alone, although another host may have
    /// extended or moved it since.
    /// </summary>
    /// <remarks>
    /// During a migration both hosts need the volume. It is therefore activated in shared mode (lvmlockd(8)), and
    /// exclusively only if its type requires that. Without lvmlockd the two modes are the same.
    /// </remarks>
    /// <returns>Null on success, or else LVM's error.</returns>
    public async Task<string?> ActivateAsync(string volume, bool isActive, CancellationToken cancellationToken)
    {
        if (await ChangeAsync(["--activate", "sy", volume], cancellationToken).ConfigureAwait(false) is not null
            && await ChangeAsync(["--activate", "ey", volume], cancellationToken).ConfigureAwait(false) is { } problem)
            return problem;
        // Not cancellable: a refresh that is killed halfway leaves the volume suspended.
        return isActive ? await ChangeAsync(["--refresh", volume], CancellationToken.None).ConfigureAwait(false) : null;
    }

    /// <summary>LVM refuses this for a volume that is open.</summary>
    public Task<string?> DeactivateAsync(string volume) =>
        ChangeAsync(["--activate", "n", volume], CancellationToken.None);

    /// <summary>Creates an active volume of 4 MiB, or of one extent if that is larger.</summary>
    public async Task<string?> CreateSmallAsync(string group, string name) =>
        (await tools.AskAsync("lvcreate", ["--yes", "--size", "4M", "--name", name, group], Timeout)
            .ConfigureAwait(false)).Problem;

    private Task<ToolAnswer> ReportAsync(string program, string fields, string? group, CancellationToken stop) =>
        tools.AskAsync(program, group is null ? Report(fields) : [.. Report(fields), group], Timeout, stop);

    private static string[] Report(string fields) => ["--noheadings", "--separator", "|", "--options", fields];

    private async Task<string?> ChangeAsync(string[] arguments, CancellationToken cancellationToken) =>
        (await tools.AskAsync("lvchange", arguments, Timeout, cancellationToken).ConfigureAwait(false)).Problem;
}
