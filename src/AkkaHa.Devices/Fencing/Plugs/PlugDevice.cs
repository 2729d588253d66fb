using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>Switches a node's outlet through a smart plug. The relay's state is read back as a proof.</summary>
internal sealed class PlugDevice : IFenceDevice
{
    private readonly PlugSettings _settings;
    private readonly IPlugApi _api;
    private readonly PowerSwitch _switch;
    private readonly LoginBackoff? _logins;

    public PlugDevice(PlugSettings settings, TimeProvider time)
    {
        var client = new PlugClient(settings, time);
        _settings = settings;
        _api = settings.Kind == PlugKind.Shelly
            ? new ShellyApi(client, settings.Origin, settings.Relay)
            : new TasmotaApi(client, settings.User, settings.Relay);
        _switch = new PowerSwitch(this, settings.Timing, time, SendCommandAsync);
        // After repeated failures, a Shelly refuses correct logins too.
        _logins = settings.Kind == PlugKind.Shelly ? new LoginBackoff([settings.PasswordFile], time) : null;
    }

    public string Name => _settings.Name;

    public string Kind => (_settings.Kind == PlugKind.Shelly ? PlugSettings.Shelly : PlugSettings.Tasmota).Name;

    public bool ProvesOff => true;

    LoginBackoff? IFenceDevice.Logins => _logins;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<string>>(
            SecretFile.Problem(_settings.PasswordFile) is { } problem ? [$"Plug '{Name}': {problem}."] : []);

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var login = _logins?.Begin();
        try
        {
            var state = await _api.IsOnAsync(cancellationToken).ConfigureAwait(false) ? PowerState.On : PowerState.Off;
            _logins?.Note(login!, LoginResult.Accepted);
            return new(state, About(node, $"reads {state.Word()}"));
        }
        catch (PlugException e)
        {
            if (e.IsRefusedLogin)
                _logins?.Note(login!, LoginResult.Refused, About(node, e.Message));
            return PowerReading.Unknown(About(node, e.Message));
        }
    }

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.Off, cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.On, cancellationToken);

    async Task<string?> IFenceDevice.SwitchProblemAsync(NodeName node, CancellationToken cancellationToken)
    {
        // A plug that does not work at all fails the test's own reading.
        if ((await StatusAsync(node, cancellationToken).ConfigureAwait(false)).State == PowerState.Unknown)
            return null;
        try
        {
            var found = await _api.WrongSettingsAsync(cancellationToken).ConfigureAwait(false);
            return found.Count == 0 ? null : About(node, $"has unsafe settings: {string.Join("; ", found)}");
        }
        catch (PlugException e)
        {
            return About(node, $"did not show its settings: it {e.Message}");
        }
    }

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, CancellationToken stop)
    {
        try
        {
            await _api.SwitchAsync(wanted == PowerState.On, stop).ConfigureAwait(false);
            return new(true, "");
        }
        catch (PlugException e)
        {
            return new(false, About(node, e.Message));
        }
    }

    private string About(NodeName node, string predicate) =>
        $"{node}: the plug of device '{Name}' ({_settings.Origin.Authority}) {predicate}.";
}
