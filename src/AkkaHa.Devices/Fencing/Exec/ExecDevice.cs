using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Exec;

/// <summary>Switches nodes with a custom command.</summary>
internal sealed class ExecDevice : IFenceDevice
{
    private const int StatusOff = 2;

    // Shells, interpreters and tools also exit with 2 for a missing file, a usage error or an unreachable device. They
    // then print one of these.
    private static readonly string[] _errorPhrases =
    [
        "usage:", "no such file", "not found", "can't open", "cannot open", "can't read", "permission denied", "unrecognized",
        "error", "unable to", "failed", "timed out", "timeout", "refused", "unreachable", "no route", "could not",
    ];

    private readonly ExecSettings _settings;
    private readonly IToolRunner _tools;
    private readonly TimeProvider _time;
    private readonly PowerSwitch _switch;

    /// <exception cref="ArgumentException">
    /// There is no command, or the device is set to prove "off" but has no status action.
    /// </exception>
    public ExecDevice(ExecSettings settings, IToolRunner tools, TimeProvider time)
    {
        if (settings.Command.Count == 0)
            throw new ArgumentException($"The exec device '{settings.Name}' has no command.", nameof(settings));
        if (settings.ProvesOff && !settings.HasStatus)
            throw new ArgumentException(
                $"The exec device '{settings.Name}' cannot prove a power-off: its command has no status action.",
                nameof(settings));
        _settings = settings;
        _tools = tools;
        _time = time;
        _switch = new PowerSwitch(this, settings.Timing, time, SendCommandAsync);
    }

    public string Name => _settings.Name;

    public string Kind => "exec";

    public string Means => $"exec {CommandType.Of(_settings.Command)}";

    public bool ProvesOff => _settings.ProvesOff;

    public bool ReadsMachine => _settings.ReadsHost;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<string>>(ToolPath.Find(_settings.Command[0]) is null
            ? [$"Exec device '{Name}': {new ToolMissingException(_settings.Command[0], ToolPath.PackageOf(_settings.Command[0])).Message}"]
            : []);

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        if (!_settings.HasStatus)
            return PowerReading.Unknown($"{node}: the exec device '{Name}' is configured without a status command.");
        var (result, problem) = await CallAsync(node, "status", cancellationToken).ConfigureAwait(false);
        return result switch
        {
            null => PowerReading.Unknown(problem),
            { TimedOut: false, Exit.Code: 0 } =>
                new PowerReading(PowerState.On, $"{node} is on, according to exec device '{Name}'."),
            { TimedOut: false, Exit.Code: StatusOff } when !HasErrorMessage(result) =>
                new PowerReading(PowerState.Off, $"{node} is off, according to exec device '{Name}'."),
            _ => PowerReading.Unknown(Failure(node, "status", result)),
        };
    }

    private static bool HasErrorMessage(ToolResult result) =>
        _errorPhrases.Any(phrase => result.Error.Contains(phrase, StringComparison.OrdinalIgnoreCase));

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        SwitchAsync(node, PowerState.Off, cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        SwitchAsync(node, PowerState.On, cancellationToken);

    private async Task<FenceOutcome> SwitchAsync(NodeName node, PowerState wanted, CancellationToken cancellationToken)
    {
        if (_settings.HasStatus)
            return await _switch.ToAsync(node, wanted, cancellationToken).ConfigureAwait(false);
        var started = _time.GetTimestamp();
        if (wanted == PowerState.Off)
            await _settings.Timing.WaitAsync(_time, cancellationToken).ConfigureAwait(false);
        var answer = await SendCommandAsync(node, wanted, cancellationToken).ConfigureAwait(false);
        return answer.IsAccepted
            ? new FenceOutcome(
                wanted,
                FenceVerdict.Claimed,
                false,
                $"{node}: exec device '{Name}' reported success, but has no status action to verify it: no proof.",
                _time.GetElapsedTime(started))
            : new FenceOutcome(wanted, FenceVerdict.Failed, false, answer.Detail, _time.GetElapsedTime(started));
    }

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, CancellationToken cancellationToken)
    {
        var action = wanted == PowerState.Off ? "off" : "on";
        var (result, problem) = await CallAsync(node, action, cancellationToken).ConfigureAwait(false);
        return result is null ? new PowerReply(false, problem)
            : result.Succeeded ? new PowerReply(true, result.LastWords)
            // A shell that cannot read its script exits with 2 for every action, and for "status" that means off.
            : result is { TimedOut: false, Exit.Code: StatusOff } ? new PowerReply(false, Failure(node, action, result)
                + " This is also its exit code for the status 'off', so its status is not trusted.", IsBroken: true)
            : new PowerReply(false, Failure(node, action, result));
    }

    private async Task<(ToolResult? Result, string Problem)> CallAsync(
        NodeName node, string action, CancellationToken cancellationToken)
    {
        try
        {
            var command = new ToolCommand(
                _settings.Command[0], [.. _settings.Command.Skip(1), action, node.Value], _settings.Timing.CallTimeout)
            {
                Environment = _settings.Environment,
                IsOutputLog = true,
            };
            return (await _tools.RunAsync(command, cancellationToken).ConfigureAwait(false), "");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return (null, $"{node}: the command of exec device '{Name}' cannot be run. {e.Message}");
        }
    }

    private string Failure(NodeName node, string action, ToolResult result) =>
        $"{node}: the command of exec device '{Name}' failed at '{action}': it "
        + (result.TimedOut
            ? FormattableString.Invariant(
                $"timed out after {_settings.Timing.CallTimeout.TotalSeconds:0.#} s and was killed")
            : result.Exit.ToString())
        + (result.LastWords.Length > 0 ? $" ({result.LastWords})." : ".");
}
