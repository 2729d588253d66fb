using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// What libvirt says about this host during one pass. Each question is asked once, so the number of <c>virsh</c>
/// processes does not grow with the number of domains.
/// </summary>
internal sealed partial class HostAnswers(DomainClient client, LibvirtFiles files)
{
    // A batch is one argument, which Linux limits to 128 KiB.
    private const int DumpsPerBatch = 1000;

    private readonly Dictionary<string, Task<VirshAnswer>> _answers = [];
    private readonly Dictionary<string, Task<ILookup<string, XElement>>> _definitions = [];
    private readonly Dictionary<MachineQuery, Task<LibvirtAnswer<string>>> _machines = [];
    private readonly Dictionary<string, XElement> _capabilities = [];
    private Task<Dictionary<Guid, string>>? _domains;
    private bool? _hasHook;
    private string? _driverSettings;

    /// <summary>Whether the administrator has a hook, which may create what a domain needs when it starts.</summary>
    public bool HasHook => _hasHook ??= BestEffort.Read(FindHook);

    /// <summary>A value that changes with QEMU's user and groups: libvirt writes its PID file when it starts.</summary>
    public string Accounts => field ??= files.Stamp($"{files.Statuses}/driver.pid", "/etc/passwd", "/etc/group");

    public Task<VirshAnswer> AskAsync(string[] command, string input = "")
    {
        var key = string.Join('\n', command.Append(input));
        return _answers.TryGetValue(key, out var answer) ? answer : _answers[key] = client.TryAsync(command, input);
    }

    public Task<Dictionary<Guid, string>> DomainsAsync() => _domains ??= ListDomainsAsync();

    /// <summary>The active domains; null if libvirt refuses to list them.</summary>
    public async Task<List<DomainIdentity>?> ActiveDomainsAsync() =>
        (await DomainClient.AnsweredAsync(client.Api.ListActiveAsync()).ConfigureAwait(false)).Value;

    /// <inheritdoc cref="DomainClient.CapabilitiesAsync" />
    public Task<LibvirtAnswer<string>> AskCapabilitiesAsync(XElement domain)
    {
        var machine = RunningCpu.MachineOf(domain);
        return _machines.TryGetValue(machine, out var answer)
            ? answer
            : _machines[machine] = client.CapabilitiesAsync(machine);
    }

    /// <summary>What this host offers a domain's machine type.</summary>
    /// <exception cref="IOException">It does not have that type.</exception>
    public async Task<XElement> CapabilitiesAsync(XElement domain)
    {
        var answer = await AskCapabilitiesAsync(domain).ConfigureAwait(false);
        return answer.Value is not { } xml ? throw new IOException(answer.Problem)
            : _capabilities.TryGetValue(xml, out var parsed) ? parsed
            : _capabilities[xml] = DomainElements.Parse(xml);
    }

    /// <summary>The row of a <c>virsh</c> list that has this value in any column, or why there is no list.</summary>
    public async Task<(string? Row, string? Failure)> RowAsync(string[] list, string value)
    {
        var listed = await AskAsync(list).ConfigureAwait(false);
        return listed.Problem is { } refusal
            ? (null, $"{value} cannot be looked up: {refusal}")
            : (Rows(listed).FirstOrDefault(row => $" {row} ".Contains($" {value} ", StringComparison.Ordinal)), null);
    }

    /// <summary>The XML of an active network; null if libvirt does not give it.</summary>
    public Task<XElement?> NetworkAsync(string name) => DefinitionAsync(["net-list", "--uuid"], "net-dumpxml", name);

    /// <summary>The XML of a filter; null if libvirt does not give it.</summary>
    public Task<XElement?> FilterAsync(string name) => DefinitionAsync(["nwfilter-list"], "nwfilter-dumpxml", name);

    /// <inheritdoc cref="DomainClient.PathOfAsync" />
    public async Task<string?> PathOfAsync(XElement image)
    {
        if ((image.Get("source", "pool"), image.Get("source", "volume")) is not ({ } pool, { } volume))
            return image.SourcePath();
        var listed = await AskAsync(["vol-list", "--pool", pool]).ConfigureAwait(false);
        if (listed.Problem is not null
            && await RowAsync(["pool-list", "--name"], pool).ConfigureAwait(false) is (null, null))
            return null;

        // The table escapes unusual characters, and lacks a volume that another host has just created.
        return Rows(listed).Select(row => row.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(row => row is [var name, var path] && name == volume && !path.Contains('\\'))?[1]
            ?? await client.PathOfAsync(image).ConfigureAwait(false);
    }

    /// <summary>A value in <c>qemu.conf</c>; null if it has its default.</summary>
    public string? DriverSetting(string key) =>
        Setting().Matches(_driverSettings ??= BestEffort.Read(ReadDriverSettings) ?? "")
            .FirstOrDefault(line => line.Groups[1].Value == key)?.Groups[2].Value;

    private string ReadDriverSettings() => File.ReadAllText(files.Local(files.DriverSettings));

    private bool FindHook()
    {
        var directory = files.Local(Path.GetDirectoryName(LibvirtHook.DefaultPath)!);
        return (Directory.Exists(directory) ? Directory.GetFiles(directory) : [])
            .Append(Path.ChangeExtension(directory, null))
            .Any(hook => hook != files.Local(LibvirtHook.DefaultPath) && ToolPath.Find(hook) is not null);
    }

    private async Task<XElement?> DefinitionAsync(string[] list, string dump, string name)
    {
        if (!_definitions.TryGetValue(dump, out var all))
            _definitions[dump] = all = DumpAllAsync(list, dump);
        return (await all.ConfigureAwait(false))[name].FirstOrDefault();
    }

    private async Task<ILookup<string, XElement>> DumpAllAsync(string[] list, string dump)
    {
        var uuids = Rows(await AskAsync(list).ConfigureAwait(false)).Select(row => row.Split(' ')[0])
            .Where(uuid => Guid.TryParse(uuid, out _));
        List<XElement> all = [];
        foreach (var batch in uuids.Select(uuid => $"{dump} {uuid}").Chunk(DumpsPerBatch))
        {
            var dumped = await AskAsync([string.Join("; ", batch)]).ConfigureAwait(false);
            all.AddRange(DomainElements.Parse($"<all>{dumped.Output}</all>").Elements());
        }

        return all.ToLookup(each => each.Get("name") ?? each.Element("name")?.Value ?? "");
    }

    private async Task<Dictionary<Guid, string>> ListDomainsAsync()
    {
        try
        {
            return await client.ListAsync().ConfigureAwait(false);
        }
        catch (LibvirtUnreachableException)
        {
            // The list waits for every domain that is in a slow hook. If libvirt is down, the next call detects it.
            return [];
        }
    }

    private static string[] Rows(VirshAnswer list) => list.Output.Split('\n', StringSplitOptions.TrimEntries);

    [GeneratedRegex("""^[ \t]*(\w+)[ \t]*=[ \t]*["']?([^"'\s#]*)""", RegexOptions.Multiline)]
    private static partial Regex Setting();
}
