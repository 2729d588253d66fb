using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>libvirt did not answer. That is the node's problem, not the guest's.</summary>
internal sealed class LibvirtUnreachableException(string message) : IOException(message);

/// <summary>One QEMU process of a domain.</summary>
/// <param name="Id">libvirt's number for it.</param>
/// <param name="IsRunning">Whether its CPUs run.</param>
/// <param name="Disks">The target names of its disks.</param>
internal sealed record DomainRun(int Id, bool IsRunning, IReadOnlyList<string> Disks);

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

    /// <summary>Null unless it is active.</summary>
    public string? LiveXml { get; init; }

    public bool IsActive => LiveDevices is not null;
}

/// <summary>Reads and writes definitions. A failure is an <see cref="IOException"/>.</summary>
internal sealed class DomainClient(LibvirtApi libvirt, Virsh virsh, TimeSpan timeout)
{
    // libvirt completes a call whether or not its client waits, so none is cancelled.
    public LibvirtApi Api { get; } = libvirt.Within(timeout);

    /// <summary>Throws only if libvirt does not answer; a refusal is returned.</summary>
    public static async Task<T> AnsweredAsync<T>(Task<T> call)
        where T : LibvirtAnswer
    {
        var answer = await call.ConfigureAwait(false);
        return answer.IsAnswered ? answer : throw new LibvirtUnreachableException(answer.Problem!);
    }

    /// <summary>Throws if libvirt does not answer, or refuses.</summary>
    public static async Task<T> RequireAsync<T>(Task<T> call)
        where T : LibvirtAnswer
    {
        var answer = await AnsweredAsync(call).ConfigureAwait(false);
        return answer.Problem is { } problem ? throw new IOException(problem) : answer;
    }

    /// <summary>Runs <c>virsh</c>. Throws only if libvirt does not answer; a refusal is returned.</summary>
    public Task<VirshAnswer> TryAsync(IReadOnlyList<string> command, string input = "") =>
        AnsweredAsync(virsh.RunAsync(input, timeout, CancellationToken.None, command));

    public async Task<string> RunAsync(IReadOnlyList<string> command, string input = "") =>
        (await RequireAsync(TryAsync(command, input)).ConfigureAwait(false)).Output;

    public async Task<string[]> LinesAsync(params IReadOnlyList<string> command) =>
        (await RunAsync(command).ConfigureAwait(false)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public async Task<Dictionary<Guid, string>> ListAsync() =>
        (await RequireAsync(Api.ListAsync()).ConfigureAwait(false)).Value!
        .ToDictionary(domain => domain.Uuid, domain => domain.Name);

    /// <summary>The domain; null if libvirt does not have it.</summary>
    public async Task<LocalDomain?> ReadAsync(Guid uuid)
    {
        var isGone = false;
        async Task<T?> AskAsync<T>(Func<Guid, Task<LibvirtAnswer<T>>> query)
        {
            if (isGone)
                return default;
            var answer = await AnsweredAsync(query(uuid)).ConfigureAwait(false);
            isGone = answer.IsUnknownDomain;
            return answer.Problem is null || isGone ? answer.Value : throw new IOException(answer.Problem);
        }

        Task<string?> XmlAsync(XmlForm form) => AskAsync(_ => Api.XmlAsync(uuid, form | XmlForm.WithSecrets));

        var persistent = await XmlAsync(XmlForm.Inactive).ConfigureAwait(false);
        var live = await XmlAsync(XmlForm.Migratable).ConfigureAwait(false);
        var isPersistent = await AskAsync(Api.IsPersistentAsync).ConfigureAwait(false);
        var hasAutostart = await AskAsync(Api.HasAutostartAsync).ConfigureAwait(false);
        var hasManagedSave = await AskAsync(Api.HasManagedSaveAsync).ConfigureAwait(false);
        // The state is last, so that a guest that has just crashed does not seem to run without its hot-plugged devices.
        if (await AskAsync(Api.StateAsync).ConfigureAwait(false) is not { } state)
            return null;
        var domain = DomainElements.Parse(persistent!);
        var running = state.Domain.IsActive ? DomainElements.Parse(live!) : null;
        var devices = running is null ? null : LiveChanges.Between(domain, running);
        return new LocalDomain(DomainMarker.Strip(persistent!), DomainMarker.Of(domain), devices)
        {
            Name = domain.DomainName(),
            Cpu = running is null ? null : await RunningCpu.ReadAsync(domain, running, this).ConfigureAwait(false),
            Security = running is null ? null : SecurityModels.NamedBy(running),
            Run = running is null ? null : new(state.Domain.Id, state.IsRunning, [.. Targets(running)]),
            LiveXml = running is null ? null : live,
            IsPersistent = isPersistent,
            Exemption = running is null ? null : DomainExemptions.Of(domain, running, isPersistent, state.IsRunning),
            HasAutostart = hasAutostart,
            HasManagedSave = hasManagedSave,
        };
    }

    /// <summary>What this host offers a domain's machine type, or libvirt's refusal.</summary>
    public Task<LibvirtAnswer<string>> CapabilitiesAsync(MachineQuery machine) =>
        AnsweredAsync(Api.CapabilitiesAsync(machine));

    public Task DefineAsync(string xml) => RequireAsync(Api.DefineAsync(xml));

    public Task MarkAsync(Guid uuid, DomainMarker marker) =>
        RequireAsync(Api.SetMetadataAsync(uuid, $"{marker.ToXml()}", DomainMarker.Prefix, DomainMarker.Uri));

    public Task SetAutostartAsync(Guid uuid, bool isOn) => RequireAsync(Api.SetAutostartAsync(uuid, isOn));

    /// <summary>Removes a definition. UEFI variables and TPM state stay: they may be on shared storage.</summary>
    public Task UndefineAsync(Guid uuid, LocalDomain domain) =>
        RequireAsync(Api.UndefineAsync(uuid, FirmwareState.TpmEmulators(DomainElements.Parse(domain.Xml)).Any()));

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

    /// <summary>The rows of a table such as that of <c>domblkinfo</c>, by name.</summary>
    public static ILookup<string, string> Info(string output) => output.Split('\n')
        .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries)).ToLookup(row => row[0], row => row[^1]);

    private static IEnumerable<string> Targets(XElement domain) =>
        domain.Devices("disk").Select(disk => disk.Get("target", "dev")).OfType<string>();

    private async Task<string?> CurrentSnapshotAsync(Guid uuid)
    {
        var current = await TryAsync(["snapshot-current", $"{uuid}", "--name"]).ConfigureAwait(false);

        // virsh prints this itself, in its own locale. Any other failure says nothing about the snapshots.
        return current.Problem is not { } problem ? current.Output.TrimEnd('\n')
            : problem.Contains("has no current snapshot", StringComparison.Ordinal) ? null
            : throw new IOException(problem);
    }
}
