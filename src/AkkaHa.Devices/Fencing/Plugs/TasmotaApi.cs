using System.Globalization;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>Tasmota's commands, sent as web requests.</summary>
internal sealed class TasmotaApi(PlugClient client, string user, int relay) : IPlugApi
{
    private const int StaysOff = 0;
    private const int RestoresState = 3;

    private static readonly string[] Rules = ["Rule1", "Rule2", "Rule3"];

    private string Id => relay.ToString(CultureInfo.InvariantCulture);

    public async Task<bool> IsOnAsync(CancellationToken stop)
    {
        var reply = await CommandAsync($"Power{Id}", stop).ConfigureAwait(false);
        // A plug with one relay omits its number.
        return (reply[$"POWER{Id}"].Text ?? (relay == 1 ? reply["POWER"].Text : null)) switch
        {
            "ON" => true,
            "OFF" => false,
            null => throw new PlugException($"reports no state of relay {Id}"),
            _ => throw new PlugException("has other words for its states. Set StateText1 to OFF and StateText2 to ON"),
        };
    }

    public Task SwitchAsync(bool on, CancellationToken stop) => CommandAsync($"Power{Id} {(on ? 1 : 0)}", stop);

    public async Task<IReadOnlyList<string>> WrongSettingsAsync(CancellationToken stop)
    {
        async Task<PlugReply> ReadAsync(string name) => (await CommandAsync(name, stop).ConfigureAwait(false))[name];

        List<string> found = [];
        void Note(string effect, string command) => found.Add($"{effect} (type in its console: {command})");

        // One binary digit for each relay, with the first one last.
        if ((await ReadAsync("PowerLock").ConfigureAwait(false)).Text?.Reverse().ElementAtOrDefault(relay - 1) == '1')
            Note("its relay is locked, and would ignore a fence", $"PowerLock{Id} 0");
        var powerOnState = (await ReadAsync("PowerOnState").ConfigureAwait(false)).Number;
        if (powerOnState is StaysOff)
            Note("its host stays off after a mains failure", "PowerOnState 3");
        else if (powerOnState is not (null or RestoresState))
            Note("it may switch on when the plug restarts", "PowerOnState 3");
        // SaveData is not read, because its query writes to the plug's flash memory.
        if ((await ReadAsync("SetOption0").ConfigureAwait(false)).Text == "OFF")
            Note("it forgets the relay's state in a mains failure", "SetOption0 1");
        if ((await ReadAsync($"PulseTime{Id}").ConfigureAwait(false))["Set"].Number > 0)
            Note("a pulse timer switches it", $"PulseTime{Id} 0");
        var timers = await CommandAsync("Timers", stop).ConfigureAwait(false);
        foreach (var (name, _) in timers.Properties.Where(t => timers["Timers"].Text == "ON" && SwitchesRelay(t.Value)))
            Note("a timer switches it", $"{name} 0");
        foreach (var name in Rules)
        {
            var rule = await ReadAsync(name).ConfigureAwait(false);
            if (rule["State"].Text == "ON" && SetsPower(rule["Rules"].Text ?? ""))
                Note("a rule may switch it", $"{name} 0");
        }

        return found;
    }

    // A trigger has the form Power1#State.
    private static bool SetsPower(string rule) => rule.Split(' ', ';').Any(word =>
        word.StartsWith("Power", StringComparison.OrdinalIgnoreCase) && word["Power".Length..].All(char.IsAsciiDigit));

    private bool SwitchesRelay(PlugReply timer) => timer["Enable"].Number == 1 && timer["Output"].Number == relay;

    private async Task<PlugReply> CommandAsync(string command, CancellationToken stop)
    {
        var login = $"user={Uri.EscapeDataString(user)}&password={Uri.EscapeDataString(client.Password)}";
        var reply = await client.GetAsync($"/cm?{login}&cmnd={Uri.EscapeDataString(command)}", stop).ConfigureAwait(false);
        // Older versions refuse a login with status 200.
        return reply["WARNING"].Text is null ? reply : throw client.Refusal();
    }
}
