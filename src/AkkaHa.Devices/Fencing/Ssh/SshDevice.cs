using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Ssh;

/// <summary>
/// Powers a node off by a command on the node itself. Never a proof: a silent node may be hung or cut off.
/// </summary>
internal sealed class SshDevice(SshSettings settings, IToolRunner tools, TimeProvider time) : IFenceDevice
{
    // ssh's own exit code for "no connection"; the remote command's code otherwise.
    private const int NoConnection = 255;

    public string Name => settings.Name;

    public string Kind => "ssh";

    public bool ProvesOff => false;

    public bool SwitchesPower => false;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default)
    {
        var problems = new List<string>();
        if (ToolPath.Find(settings.Program) is null)
            problems.Add(
                $"SSH device '{Name}': {new ToolMissingException(settings.Program, ToolPath.PackageOf(settings.Program)).Message}");
        if (SecretFile.Problem(settings.KeyFile) is { } problem)
            problems.Add($"SSH device '{Name}': {problem}.");
        if (!File.Exists(settings.KnownHostsFile))
            problems.Add(
                $"SSH device '{Name}': the known-hosts file {settings.KnownHostsFile} does not exist; "
                + "create it with ssh-keyscan.");
        return Task.FromResult<IReadOnlyList<string>>(problems);
    }

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var (result, problem) = await RunAsync(node, "true", cancellationToken).ConfigureAwait(false);
        return result is { TimedOut: false, Exit.Code: 0 }
            ? new PowerReading(PowerState.On, $"{node} answers over SSH (device '{Name}').")
            : PowerReading.Unknown(problem);
    }

    public async Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var started = time.GetTimestamp();
        await settings.Timing.WaitAsync(time, cancellationToken).ConfigureAwait(false);
        var (result, problem) = await RunAsync(node, settings.OffCommand, cancellationToken).ConfigureAwait(false);
        // A node that powers off at once drops the connection, so losing an established one counts as acceptance.
        var isAccepted = result is { TimedOut: false, Exit.Code: 0 }
            || (result is { Exit.Code: NoConnection }
                && result.Error.Contains("closed by remote host", StringComparison.Ordinal));
        var elapsed = time.GetElapsedTime(started);
        return isAccepted
            ? new FenceOutcome(
                PowerState.Off,
                FenceVerdict.Claimed,
                false,
                $"{node} was sent a power-off command over SSH (device '{Name}'): no proof that it is off.",
                elapsed)
            : new FenceOutcome(PowerState.Off, FenceVerdict.Failed, false, problem, elapsed);
    }

    /// <inheritdoc />
    /// <remarks>
    /// A rebooted node answers over SSH before its daemon has joined. It is spared, because its new boot may be the
    /// only proof available.
    /// </remarks>
    public async Task<FenceOutcome> FenceAsync(Boot boot, CancellationToken cancellationToken = default)
    {
        var started = time.GetTimestamp();
        return settings.HasKernelBootIds
            && await ReasonToSpareAsync(boot, cancellationToken).ConfigureAwait(false) is { } reason
            ? new FenceOutcome(PowerState.Off, FenceVerdict.Failed, false, reason, time.GetElapsedTime(started))
            : await OffAsync(boot.Node, cancellationToken).ConfigureAwait(false);
    }

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(new FenceOutcome(PowerState.On, FenceVerdict.Failed, false,
            $"{node} cannot be powered on over SSH (device '{Name}'); use its power device, or power it on manually.",
            TimeSpan.Zero));

    // A user that is restricted to powering off cannot read the boot id. The node is then not spared.
    private async Task<string?> ReasonToSpareAsync(Boot boot, CancellationToken cancellationToken)
    {
        var (result, problem) =
            await RunAsync(boot.Node, $"cat {HostFacts.KernelBootIdFile}", cancellationToken).ConfigureAwait(false);
        if (result is null or { TimedOut: true } or { Exit.Code: NoConnection })
            return problem;
        return Guid.TryParse(result.Output, out var currentBootId) && currentBootId.ToString() != boot.Id.Value
            ? $"{boot.Node} was not powered off over SSH (device '{Name}'): the host has a different boot ID. "
                + $"If {boot.Node} has rebooted, its daemon provides the proof when it joins."
            : null;
    }

    private async Task<(ToolResult? Result, string Problem)> RunAsync(
        NodeName node, string command, CancellationToken cancellationToken)
    {
        var host = settings.Hosts.GetValueOrDefault(node, node.Value);
        if (SecretFile.Problem(settings.KeyFile) is { } secret)
            return (null, $"{node}: SSH device '{Name}' was not used: {secret}.");
        var connectSeconds = Math.Max(1, (int)settings.Timing.CallTimeout.TotalSeconds - 1);
        List<string> arguments =
        [
            "-F", "none", "-T", "-i", settings.KeyFile, "-p", settings.Port.ToString(CultureInfo.InvariantCulture),
            "-o", "BatchMode=yes", "-o", "IdentitiesOnly=yes", "-o", "StrictHostKeyChecking=yes",
            "-o", $"UserKnownHostsFile={settings.KnownHostsFile}",
            "-o", string.Create(CultureInfo.InvariantCulture, $"ConnectTimeout={connectSeconds}"),
            "-l", settings.User, "--", HostText.Bare(host), command,
        ];
        try
        {
            var result = await tools
                .RunAsync(new ToolCommand(settings.Program, arguments, settings.Timing.CallTimeout), cancellationToken)
                .ConfigureAwait(false);
            var cause = result.TimedOut
                ? FormattableString.Invariant($"no answer within {settings.Timing.CallTimeout.TotalSeconds:0.#} s")
                : result.LastWords.Length > 0 ? result.LastWords : result.Exit.ToString();
            return (
                result,
                $"{node} ({HostText.WithPort(host, settings.Port)}): "
                + $"the SSH command failed (device '{Name}'): {cause.TrimEnd('.')}. The node may still be running.");
        }
        catch (ToolMissingException e)
        {
            return (null, $"{node}: SSH device '{Name}' cannot be used. {e.Message}");
        }
    }
}
