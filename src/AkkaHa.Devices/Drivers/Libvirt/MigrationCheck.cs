using System.Security.Cryptography;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Tests live migration to another node, with the addresses and the command that the daemon uses.</summary>
internal sealed class MigrationCheck(LibvirtSettings settings, SetupPeer peer, IToolRunner tools)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(1);

    private readonly LibvirtDestination _target = WithoutPrompts(
        LibvirtDestination.Here(settings, settings.MigrationUri!, ListenAddress.Of(peer.Host), default));

    public async Task<Finding> ConnectAsync(CancellationToken stop)
    {
        var uri = _target.Uri;
        if ((await VirshAsync(uri, ["uri"], ConnectTimeout, "", stop).ConfigureAwait(false)).Problem is not { } problem)
            return new(false, $"Libvirt on {peer.Name} is reachable for live migration.");
        var remedy = IsSsh(uri)
            ? $" If root cannot log in there with a key, run: ssh-copy-id root@{HostText.Bare(peer.Host)}"
            : "";
        return new(true, $"Live migration to {peer.Name} cannot connect to {uri}: {problem}.{remedy}");
    }

    /// <summary>Migrates an empty domain, and destroys it.</summary>
    public async Task<Finding> MigrateAsync(CancellationToken stop)
    {
        var uuid = new Guid(RandomNumberGenerator.GetBytes(16));
        var domain = DomainElements.Parse(LibvirtHook.EmptyDomain($"akkaha-migration-test-{$"{uuid}"[..8]}"));
        domain.SetElementValue("uuid", uuid);
        Task<VirshAnswer> HereAsync(IReadOnlyList<string> command, string input = "") =>
            VirshAsync(settings.Uri, command, MigrationTimeout, input, stop);
        try
        {
            var created = await HereAsync(["create", "/dev/stdin", "--paused"], domain.Text()).ConfigureAwait(false);
            var live = created.Problem is null
                ? await HereAsync(["dumpxml", $"{uuid}", "--migratable"]).ConfigureAwait(false)
                : created;
            if (live.Problem is { } refusal)
                return new(true, $"A test domain for a migration to {peer.Name} did not start: {refusal}.");
            var migrate = MigrateCommand.Of(settings, uuid, live.Output, _target, new MigrationLimits());
            if ((await HereAsync(migrate, live.Output).ConfigureAwait(false)).Problem is not { } problem)
                return new(false, $"A test domain migrated live to {peer.Name}.");
            var remedy = await MissingSecurityModelAsync(live.Output, stop).ConfigureAwait(false) is { } model
                ? $"Enable the security driver {model} on {peer.Name}, as it is here."
                : "It needs TCP ports 49152-49215.";
            return new(true, $"A test migration to {peer.Name} failed: {problem}. {remedy}");
        }
        finally
        {
            foreach (var uri in new[] { settings.Uri, _target.Uri })
                await VirshAsync(uri, ["destroy", $"{uuid}"], ConnectTimeout, "", default).ConfigureAwait(false);
        }
    }

    private async Task<string?> MissingSecurityModelAsync(string domainXml, CancellationToken stop) =>
        SecurityModels.NamedBy(DomainElements.Parse(domainXml)) is { } needed
        && await VirshAsync(_target.Uri, ["capabilities"], ConnectTimeout, "", stop).ConfigureAwait(false)
            is { Problem: null } host
            ? SecurityModels.MissingOn(host.Output, needed)
            : null;

    // Libvirt's daemon cannot answer a password prompt, so the test must not get one either.
    private static LibvirtDestination WithoutPrompts(LibvirtDestination target) => IsSsh(target.Uri)
        ? target with { Uri = $"{target.Uri}{(target.Uri.Contains('?', StringComparison.Ordinal) ? '&' : '?')}no_tty=1" }
        : target;

    private static bool IsSsh(string uri) => uri.StartsWith("qemu+ssh:", StringComparison.Ordinal);

    private async Task<VirshAnswer> VirshAsync(
        string uri, IReadOnlyList<string> arguments, TimeSpan timeout, string input, CancellationToken stop)
    {
        var command = new ToolCommand("virsh", ["--quiet", "--connect", uri, .. arguments], timeout)
        {
            Input = input,
            // Libvirt's daemon has no access to the administrator's SSH agent, so the test must not use it.
            Environment = new Dictionary<string, string?> { ["SSH_AUTH_SOCK"] = null },
        };
        var result = await tools.RunAsync(command, stop).ConfigureAwait(false);
        var error = result.Error.Replace("error: ", "", StringComparison.Ordinal).ReplaceLineEndings(" ");
        return new(result.Output, result.Succeeded ? null : result.TimedOut ? "timed out" : error.TrimEnd(' ', '.'));
    }
}
