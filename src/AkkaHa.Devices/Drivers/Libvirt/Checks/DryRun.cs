using System.Collections.Concurrent;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// Has libvirt validate a domain and build its command line, as for a start, and asks QEMU whether it has the parts
/// that this names. An answer is kept until the domain or the host's installation changes.
/// </summary>
internal sealed class DryRun(DomainClient client, LibvirtFiles files, IToolRunner tools, TimeProvider time)
{
    // For causes that no stamp shows. A refusal keeps a guest off this node, so it expires soon.
    private static readonly TimeSpan _refusalLifetime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan _commandLifetime = TimeSpan.FromHours(1);

    private static readonly string[] _descriptors =
        ["/usr/share/qemu/firmware", "/etc/qemu/firmware", "/usr/share/qemu/vhost-user", "/etc/qemu/vhost-user"];

    private readonly QemuParts _qemu = new(tools, files.Local);
    private readonly ConcurrentDictionary<string, Answer> _answers = new();

    private sealed record Answer(string Stamp, long At, string? Refusal, QemuNeeds Needs);

    /// <summary>What libvirt or QEMU refuses, and the files that libvirt has chosen for the domain.</summary>
    public async Task<(IReadOnlyList<string> Problems, IReadOnlyList<NeededPath> Paths)> OfAsync(
        XElement domain, HostAnswers host)
    {
        var capabilities = await host.CapabilitiesAsync(domain).ConfigureAwait(false);
        if (capabilities.Element("path")?.Value is not { } emulator)
            return ([], []);

        // libvirt reads qemu.conf and the mounts of huge pages when it starts, and then writes its PID file.
        string[] sources = [$"{files.Statuses}/driver.pid", files.Secrets, .. _descriptors];
        var stamp = $"{_qemu.Stamp(emulator)} {PathCheck.Stamp(sources.Select(files.Local))}";
        var answer = await AskAsync(DryRunDomain.Of(domain), stamp).ConfigureAwait(false);
        if (answer.Refusal is { } refusal)
        {
            // An access rule may forbid the question itself.
            var control = await AskAsync(DryRunDomain.Empty(domain), stamp).ConfigureAwait(false);
            return (control.Refusal is null ? [$"{refusal} (install what it names, or change the domain)"] : [], []);
        }

        var needs = answer.Needs with { Devices = [.. answer.Needs.Devices, .. OmittedDevices(domain)] };
        return (await _qemu.MissingAsync(emulator, needs).ConfigureAwait(false), needs.Paths);
    }

    // libvirt passes the model of an emulated PCI NIC to QEMU as it is.
    private static IEnumerable<string> OmittedDevices(XElement domain) =>
    [
        .. from nic in domain.Devices("interface")
           where nic.Get("address", "type") == "pci" && nic.Get("type") != "hostdev"
           from model in nic.Elements("model").Attributes("type")
           where !model.Value.StartsWith("virtio", StringComparison.Ordinal)
           select model.Value,
        .. domain.Devices("hostdev").Where(device => device.Get("type") == "usb").Select(_ => "usb-host"),
    ];

    private async Task<Answer> AskAsync(string xml, string stamp)
    {
        if (_answers.TryGetValue(xml, out var known) && known.Stamp == stamp && !HasExpired(known))
            return known;
        foreach (var expired in _answers.Where(each => HasExpired(each.Value)))
            _answers.TryRemove(expired);
        var asked = await client.TryAsync(["domxml-to-native", "qemu-argv", "--xml", "/dev/stdin"], xml)
            .ConfigureAwait(false);
        var needs = QemuNeeds.Of(ShellWords.Split(asked.Output));
        return _answers[xml] = new Answer(stamp, time.GetTimestamp(), asked.Problem, needs);
    }

    private bool HasExpired(Answer answer) =>
        time.GetElapsedTime(answer.At) >= (answer.Refusal is null ? _commandLifetime : _refusalLifetime);
}
