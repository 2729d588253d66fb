using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Creates a tiny paused domain without disks and networks, and destroys it.</summary>
internal sealed class LibvirtTrial(LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files)
    : IStartTrial, IDisposable
{
    // A start with a few disks and NICs needs a few dozen at once.
    private const int AmpleDescriptors = 128;
    private const int DescriptorStep = 8;
    private const int CellKib = 16 * 1024;

    private static readonly string[] _machineElements =
        ["vcpu", "vcpus", "iothreads", "iothreadids", "cputune", "numatune", "cpu", "features", "clock"];

    // The same for each trial, because libvirt keeps an AppArmor profile for each UUID, and a log for each name.
    private readonly string _name = $"{Platforms.TrialName}-{settings.Node}";
    private readonly Guid _uuid = new(SHA256.HashData(Encoding.UTF8.GetBytes($"trial {settings.Node}"))[..16]);
    private readonly SemaphoreSlim _turn = new(1);
    private readonly LogDaemonWatch _logs = new();
    private int _passed;

    /// <summary>How often the host has passed, which it must after each change and once an hour.</summary>
    public int Passed => _passed;

    public IEnumerable<string> Directories() =>
        [settings.RunDirectory, .. new[] { files.Statuses, files.Definitions, files.Data }.Select(files.Local)];

    public string Conditions()
    {
        var daemon = $"{files.Statuses}/driver.pid";
        var hooks = Path.GetDirectoryName(LibvirtHook.DefaultPath)!;
        string[] installed = [daemon, files.DriverSettings, hooks, Path.ChangeExtension(hooks, null)];
        return string.Join(
            ' ',
            TrialQemu.Installation(files.Local, installed),
            _logs.Poll(files.Local($"{Path.GetDirectoryName(files.Statuses)}/virtlogd-sock")),
            WriteProbe.Failure(files.Local(Path.GetDirectoryName(files.Logs(_name)[0])!)) is null,
            SpareDescriptors(daemon),
            SpareDescriptors("/run/virtlogd.pid"));
    }

    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        var domain = DomainElements.Parse(LibvirtHook.EmptyDomain(_name));
        domain.SetAttributeValue("type", settings.Accelerator == "kvm" ? "kvm" : "qemu");
        var failure = await StartAsync(domain, cancellationToken).ConfigureAwait(false);
        if (failure is null)
            Interlocked.Increment(ref _passed);
        return failure;
    }

    /// <summary>A trial domain with the machine, the CPU model, the pins and the NUMA nodes of a guest.</summary>
    public XElement WithMachineOf(XElement guest)
    {
        var domain = DomainElements.Parse(LibvirtHook.EmptyDomain(_name));
        domain.SetAttributeValue("type", guest.Get("type"));
        domain.Element("os")!.ReplaceNodes(guest.Elements("os").Elements("type"));
        domain.Element("devices")!.AddFirst(guest.Devices("emulator"));
        domain.Add(guest.Elements().Where(each => _machineElements.Contains(each.Name.LocalName)));
        domain.Elements("cputune").Elements().Where(tune => tune.Get("cpuset") is null).Remove();
        var cells = domain.Elements("cpu").Elements("numa").Elements("cell").ToList();
        foreach (var cell in cells)
            cell.ReplaceAll(cell.Attribute("id"), cell.Attribute("cpus"), new XAttribute("memory", CellKib));
        domain.Elements("cpu").Elements("numa").Elements("interconnects").Remove();
        domain.Element("memory")!.ReplaceAll(CellKib * Math.Max(1, cells.Count));
        return domain;
    }

    /// <inheritdoc cref="IStartTrial.RunAsync" />
    public async Task<string?> StartAsync(XElement domain, CancellationToken cancellationToken)
    {
        domain.SetElementValue("uuid", _uuid);
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var created = await CreateAsync(domain, cancellationToken).ConfigureAwait(false);

            // A restart of libvirt ends one attempt. One that answers, and drops the next too, starts no guest.
            if (created is { IsAnswered: false, TimedOut: false })
                created = await CreateAsync(domain, cancellationToken).ConfigureAwait(false);
            return created.Problem;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _logs.Dispose();

    private async Task<LibvirtAnswer> CreateAsync(XElement domain, CancellationToken cancellationToken)
    {
        var api = libvirt.Within(TrialQemu.Timeout, cancellationToken) with { Health = null };

        // libvirt destroys the domain when this connection ends, but forgets that if it is restarted meanwhile.
        var found = await DomainClient.AnsweredAsync(libvirt.Until(cancellationToken).StateAsync(_uuid))
            .ConfigureAwait(false);
        if (found.Value is not null)
            await api.DestroyAsync(_uuid).ConfigureAwait(false);
        var created = await api.CreateTemporaryAsync(domain.Text()).ConfigureAwait(false);
        if (created.Problem is null)
            await api.DestroyAsync(_uuid).ConfigureAwait(false);
        return created;
    }

    // Roughly, and only when they run short, so that each step down brings a trial.
    private int SpareDescriptors(string pidFile)
    {
        if (!int.TryParse(HintFile.Read(files.Local(pidFile)), CultureInfo.InvariantCulture, out var id))
            return AmpleDescriptors;
        var process = files.Local(FormattableString.Invariant($"/proc/{id}"));
        var limit = HintFile.Read($"{process}/limits").Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(row => row is ["Max", "open", "files", var soft, ..] ? soft : null)
            .OfType<string>().FirstOrDefault();
        var open = ProcFs.OrDefault(() => Directory.GetFileSystemEntries($"{process}/fd"))?.Length ?? 0;
        return long.TryParse(limit, CultureInfo.InvariantCulture, out var most)
            ? (int)Math.Clamp(most - open, 0, AmpleDescriptors) / DescriptorStep * DescriptorStep
            : AmpleDescriptors;
    }
}
