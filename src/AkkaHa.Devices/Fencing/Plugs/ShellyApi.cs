using System.Globalization;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>The HTTP API of Shelly's first generation, and the RPC of the later ones.</summary>
internal sealed class ShellyApi(PlugClient client, Uri origin, int relay) : IPlugApi
{
    private const string AutoOn = "a timer switches it back on (disable Auto ON on its page)";
    private const string AutoOff = "a timer switches it off (disable Auto OFF on its page)";
    private const string Schedule = "a schedule switches it (disable that on its page)";

    private string Id => relay.ToString(CultureInfo.InvariantCulture);

    public async Task<bool> IsOnAsync(CancellationToken stop)
    {
        var state = await HasRpcAsync(stop).ConfigureAwait(false)
            ? (await client.GetAsync($"/rpc/Switch.GetStatus?id={Id}", stop).ConfigureAwait(false))["output"]
            : (await client.GetAsync($"/relay/{Id}", stop).ConfigureAwait(false))["ison"];
        return state.Flag ?? throw new PlugException($"reports no state of relay {Id}");
    }

    public async Task SwitchAsync(bool on, CancellationToken stop) => await client.GetAsync(
        await HasRpcAsync(stop).ConfigureAwait(false)
            ? $"/rpc/Switch.Set?id={Id}&on={(on ? "true" : "false")}"
            : $"/relay/{Id}?turn={(on ? "on" : "off")}",
        stop).ConfigureAwait(false);

    public async Task<IReadOnlyList<string>> WrongSettingsAsync(CancellationToken stop)
    {
        var found = await HasRpcAsync(stop).ConfigureAwait(false)
            ? OfRpc(
                await client.GetAsync($"/rpc/Switch.GetConfig?id={Id}", stop).ConfigureAwait(false),
                await client.GetAsync("/rpc/Schedule.List", stop).ConfigureAwait(false))
            : OfFirstGeneration(await client.GetAsync($"/settings/relay/{Id}", stop).ConfigureAwait(false));
        return [.. found.OfType<string>()];
    }

    private string?[] OfFirstGeneration(PlugReply settings) =>
    [
        settings["auto_on"].Number > 0 ? AutoOn : null,
        settings["auto_off"].Number > 0 ? AutoOff : null,
        settings["schedule"].Flag == true ? Schedule : null,
        OfRestart(settings["default_state"].Text, $"settings/relay/{Id}?default_state=last"),
    ];

    private string?[] OfRpc(PlugReply config, PlugReply schedules) =>
    [
        config["auto_on"].Flag == true ? AutoOn : null,
        config["auto_off"].Flag == true ? AutoOff : null,
        schedules["jobs"].Items.Any(job => job["enable"].Flag != false && job["calls"].Items.Any(SwitchesRelay))
            ? Schedule
            : null,
        OfRestart(
            config["initial_state"].Text,
            $$"""rpc/Switch.SetConfig?id={{Id}}&config={"initial_state":"restore_last"}"""),
    ];

    private string? OfRestart(string? state, string fix) => state switch
    {
        "off" => $"its host stays off after a mains failure (open {origin}{fix} in a browser)",
        "on" or "switch" or "match_input" =>
            $"it may switch on when the plug restarts (open {origin}{fix} in a browser)",
        _ => null,
    };

    private bool SwitchesRelay(PlugReply call) =>
        call["method"].Text?.StartsWith("Switch.", StringComparison.OrdinalIgnoreCase) == true
        && (call["params"]["id"].Number ?? relay) == relay;

    // Asked each time, because a plug may be replaced by one of another generation.
    private async Task<bool> HasRpcAsync(CancellationToken stop) =>
        (await client.GetAsync("/shelly", stop).ConfigureAwait(false))["gen"].Number >= 2;
}
