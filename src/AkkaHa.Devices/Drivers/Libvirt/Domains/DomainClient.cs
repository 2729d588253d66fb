using System.Security.Cryptography;
using System.Xml.Linq;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>libvirt did not answer. That is the node's problem, not the guest's.</summary>
internal sealed class LibvirtUnreachableException(string message) : IOException(message);

/// <summary>One QEMU process of a domain.</summary>
/// <param name="Id">libvirt's number for it.</param>
/// <param name="IsRunning">Whether its CPUs run.</param>
/// <param name="Disks">The target names of its disks.</param>
internal sealed record DomainRun(string Id, bool IsRunning, IReadOnlyList<string> Disks);

/// <summary>A domain as this host's libvirt reports it.</summary>
/// <param name="Xml">Its persistent XML without AkkaHa's metadata; for a transient domain, its live XML.</param>
/// <param name="Marker">That metadata.</param>
/// <param name="LiveDevices">Its <see cref="LiveChanges"/>; null unless it runs.</param>
internal sealed record LocalDomain(string Xml, DomainMarker? Marker, IReadOnlyList<string>? LiveDevices)
{
    public required string Name { get; init; }

    public bool IsPersistent { get; init; }

    public bool HasAutostart { get; init; }

    public bool HasManagedSave { get; init; }

    /// <summary>Its <see cref="Devices.Drivers.Libvirt.Domains.RunningCpu"/>; null unless it runs.</summary>
    public string? Cpu { get; init; }

    /// <summary>Its <see cref="SecurityModels"/>; null unless it runs with one.</summary>
    public IReadOnlyList<string>? Security { get; init; }

    /// <inheritdoc cref="FoundGuest.Exemption" />
    public Exemption? Exemption { get; init; }

    /// <summary>Null unless it is active.</summary>
    public DomainRun? Run { get; init; }

    public bool IsActive => LiveDevices is not null;
}

/// <summary>Reads and writes definitions with <c>virsh</c>. A failure is an <see cref="IOException"/>.</summary>
internal sealed class DomainClient(Virsh virsh, TimeSpan timeout)
{
    // Random, because a domain's XML can hold any text.
    private static readonly string Separator = RandomNumberGenerator.GetHexString(32);

    /// <summary>Runs a command. Throws only if libvirt does not answer; a refusal is returned.</summary>
    public async Task<VirshAnswer> TryAsync(IReadOnlyList<string> command, string input = "")
    {
        // libvirt completes a command whether or not its client waits, so none is cancelled.
        var answer = await virsh.RunAsync(input, timeout, CancellationToken.None, command).ConfigureAwait(false);
        return answer.IsAnswered ? answer : throw new LibvirtUnreachableException(answer.Problem!);
    }

    public async Task<string> RunAsync(IReadOnlyList<string> command, string input = "")
    {
        var answer = await TryAsync(command, input).ConfigureAwait(false);
        return answer.Problem is { } problem ? throw new IOException(problem) : answer.Output;
    }

    public async Task<string[]> LinesAsync(params IReadOnlyList<string> command) =>
        (await RunAsync(command).ConfigureAwait(false)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public async Task<Dictionary<Guid, string>> ListAsync() =>
        (await LinesAsync("list", "--all", "--uuid", "--name").ConfigureAwait(false))
        .Select(line => line.Split(' ', 2, StringSplitOptions.TrimEntries))
        .ToDictionary(columns => Guid.Parse(columns[0]), columns => columns[^1]);

    /// <summary>The domain; null if libvirt does not have it.</summary>
    public async Task<LocalDomain?> ReadAsync(Guid uuid)
    {
        // dominfo is last, so that a guest that has just crashed does not seem to run without its hot-plugged devices.
        var dump = $"dumpxml {uuid} --security-info";
        var (outputs, problem) = await BatchAsync($"{dump} --inactive", $"{dump} --migratable", $"dominfo {uuid}")
            .ConfigureAwait(false);
        if (outputs is not [var persistent, var live, var rows])
            return await IsUnknownAsync(uuid).ConfigureAwait(false) ? null : throw new IOException(problem);
        var info = Info(rows);
        // virsh falls back to a domain that has the UUID as its name, as a restored copy may.
        if (!info["UUID"].Contains($"{uuid}"))
            return null;
        var domain = DomainElements.Parse(persistent);
        var running = info["Id"].Contains("-") ? null : DomainElements.Parse(live);
        var devices = running is null ? null : LiveChanges.Between(domain, running);
        var (isPersistent, isRunning) = (info["Persistent"].Contains("yes"), info["State"].Contains("running"));
        return new LocalDomain(DomainMarker.Strip(persistent), DomainMarker.Of(domain), devices)
        {
            Name = domain.DomainName(),
            Cpu = running is null ? null : await RunningCpu.ReadAsync(domain, running, this).ConfigureAwait(false),
            Security = running is null ? null : SecurityModels.NamedBy(running),
            Run = running is null ? null : new(info["Id"].First(), isRunning, [.. Targets(running)]),
            IsPersistent = isPersistent,
            Exemption = running is null ? null : DomainExemptions.Of(domain, running, isPersistent, isRunning),
            HasAutostart = info["Autostart"].Contains("enable"),
            HasManagedSave = info["Managed save"].Contains("yes"),
        };
    }

    public Task DefineAsync(string xml) => RunAsync(["define", "/dev/stdin"], xml);

    public Task MarkAsync(Guid uuid, DomainMarker marker) => RunAsync(
        ["metadata", $"{uuid}", DomainMarker.Uri, "--config", "--key", DomainMarker.Prefix, "--set",
            $"{marker.ToXml()}"]);

    public Task SetAutostartAsync(Guid uuid, bool isOn) =>
        RunAsync(isOn ? ["autostart", $"{uuid}"] : ["autostart", "--disable", $"{uuid}"]);

    /// <summary>Removes a definition. UEFI variables and TPM state stay: they may be on shared storage.</summary>
    public Task UndefineAsync(Guid uuid, LocalDomain domain) => RunAsync(
    [
        "undefine", $"{uuid}", "--managed-save", "--snapshots-metadata", "--checkpoints-metadata", "--keep-nvram",
        .. FirmwareState.TpmEmulators(DomainElements.Parse(domain.Xml)).Take(1).Select(_ => "--keep-tpm"),
    ]);

    public async Task<IReadOnlyList<DomainSnapshot>> SnapshotsAsync(Guid uuid)
    {
        var names = await LinesAsync("snapshot-list", $"{uuid}", "--name", "--topological").ConfigureAwait(false);
        var current = names.Length == 0 ? null : await CurrentSnapshotAsync(uuid).ConfigureAwait(false);
        List<DomainSnapshot> snapshots = [];
        foreach (var name in names)
        {
            string[] dump = ["snapshot-dumpxml", $"{uuid}", "--security-info", "--snapshotname", name];
            snapshots.Add(new DomainSnapshot(name, await RunAsync(dump).ConfigureAwait(false), name == current));
        }

        return snapshots;
    }

    public async Task RedefineSnapshotsAsync(Guid uuid, IEnumerable<DomainSnapshot> snapshots)
    {
        string[] redefine = ["snapshot-create", $"{uuid}", "/dev/stdin", "--redefine"];
        foreach (var snapshot in snapshots)
            await RunAsync(snapshot.IsCurrent ? [.. redefine, "--current"] : redefine, snapshot.Redefinable())
                .ConfigureAwait(false);
    }

    /// <summary>Deletes the metadata of snapshots, but not their data.</summary>
    public async Task ForgetSnapshotsAsync(Guid uuid, IEnumerable<DomainSnapshot> snapshots)
    {
        foreach (var (name, _, _) in snapshots.Reverse())
            await RunAsync(["snapshot-delete", $"{uuid}", "--metadata", "--snapshotname", name]).ConfigureAwait(false);
    }

    /// <summary>The path or URL of a <c>disk</c>; null if it has none, or if its volume is unknown here.</summary>
    public async Task<string?> PathOfAsync(XElement disk)
    {
        if ((disk.Get("source", "pool"), disk.Get("source", "volume")) is not ({ } pool, { } volume))
            return disk.SourcePath();
        string[] lookup = ["vol-path", "--pool", pool, "--vol", volume];
        var path = await TryAsync(lookup).ConfigureAwait(false);
        if (path.Problem is not null)
        {
            // libvirt does not notice a volume that another host has created.
            await TryAsync(["pool-refresh", "--pool", pool]).ConfigureAwait(false);
            path = await TryAsync(lookup).ConfigureAwait(false);
        }

        return path.Problem is null ? path.Output.TrimEnd('\n') : null;
    }

    /// <summary>The rows that <c>dominfo</c> prints, by name.</summary>
    public static ILookup<string, string> Info(string output) => output.Split('\n')
        .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)).ToLookup(row => row[0], row => row[^1]);

    private static IEnumerable<string> Targets(XElement domain) =>
        domain.Devices("disk").Select(disk => disk.Get("target", "dev")).OfType<string>();

    /// <summary>
    /// The outputs of several queries, or none and the problem. They share one virsh, whose start costs more than they
    /// do.
    /// </summary>
    private async Task<(string[] Outputs, string Problem)> BatchAsync(params string[] queries)
    {
        var answer = await TryAsync([string.Join($"; echo {Separator}; ", queries)]).ConfigureAwait(false);
        var outputs = answer.Output.Split(Separator);
        // virsh goes on after an error, and its exit code is that of the last query.
        var failed = Array.FindIndex(outputs, string.IsNullOrWhiteSpace);
        if (answer.Problem is null && failed < 0 && outputs.Length == queries.Length)
            return ([.. outputs.Select(output => output.TrimStart('\n'))], "");
        return ([], answer.Problem
            ?? (await TryAsync(queries[Math.Max(0, failed)].Split(' ')).ConfigureAwait(false)).Problem
            ?? "the domain changed while it was read");
    }

    // A list of all domains would wait for each one that is in a slow hook.
    private async Task<bool> IsUnknownAsync(Guid uuid) =>
        (await TryAsync(["domname", $"{uuid}"]).ConfigureAwait(false)).Problem is { } problem
        && problem.Contains("failed to get domain", StringComparison.Ordinal);

    private async Task<string?> CurrentSnapshotAsync(Guid uuid)
    {
        var current = await TryAsync(["snapshot-current", $"{uuid}", "--name"]).ConfigureAwait(false);

        // virsh prints this itself, in its own locale. Any other failure says nothing about the snapshots.
        return current.Problem is not { } problem ? current.Output.TrimEnd('\n')
            : problem.Contains("has no current snapshot", StringComparison.Ordinal) ? null
            : throw new IOException(problem);
    }
}
