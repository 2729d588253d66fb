using System.Globalization;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>A volume group. <c>Revision</c> changes with its metadata, whichever host changes that.</summary>
internal sealed record VolumeGroup(string Name, string Revision, IReadOnlyList<string> PhysicalVolumes)
{
    /// <summary>Whether lvmlockd keeps two hosts from activating a volume exclusively.</summary>
    public bool HasLocks { get; init; }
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

    /// <summary>The name and the segment type, such as <c>linear</c>, of each volume of a group.</summary>
    public async Task<List<(string Name, string Type)>> VolumesAsync(string group)
    {
        var report = await ReportAsync("lvs", "lv_name,segtype", group, CancellationToken.None).ConfigureAwait(false);
        return [.. report.Rows.Where(row => row.Length == 2).Select(row => (row[0], row[1])).Distinct()];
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
