using System.Globalization;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>The HTTP API of Shelly's first generation, and the RPC of the later ones.</summary>
internal sealed class ShellyApi(PlugClient client, int relay) : IPlugApi
{
    private const string AutoOn = "a timer switches it back on (Auto ON)";
    private const string AutoOff = "a timer switches it off (Auto OFF)";
    private const string Schedule = "a schedule switches it";
    private const string PowerOn = "it may switch on when the plug restarts (set it to restore the last state)";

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

    public async Task<IReadOnlyList<string>> AutomationsAsync(CancellationToken stop)
    {
        var found = await HasRpcAsync(stop).ConfigureAwait(false)
            ? OfRpc(
                await client.GetAsync($"/rpc/Switch.GetConfig?id={Id}", stop).ConfigureAwait(false),
                await client.GetAsync("/rpc/Schedule.List", stop).ConfigureAwait(false))
            : OfFirstGeneration(await client.GetAsync($"/settings/relay/{Id}", stop).ConfigureAwait(false));
        return [.. found.OfType<string>()];
    }

    private static string?[] OfFirstGeneration(PlugReply settings) =>
    [
        settings["auto_on"].Number > 0 ? AutoOn : null,
        settings["auto_off"].Number > 0 ? AutoOff : null,
        settings["schedule"].Flag == true ? Schedule : null,
        settings["default_state"].Text is "on" or "switch" ? PowerOn : null,
    ];

    private string?[] OfRpc(PlugReply config, PlugReply schedules) =>
    [
        config["auto_on"].Flag == true ? AutoOn : null,
        config["auto_off"].Flag == true ? AutoOff : null,
        schedules["jobs"].Items.Any(job => job["enable"].Flag != false && job["calls"].Items.Any(SwitchesRelay))
            ? Schedule
            : null,
        config["initial_state"].Text is "on" or "match_input" ? PowerOn : null,
    ];

    private bool SwitchesRelay(PlugReply call) =>
        call["method"].Text?.StartsWith("Switch.", StringComparison.OrdinalIgnoreCase) == true
        && (call["params"]["id"].Number ?? relay) == relay;

    // Asked each time, because a plug may be replaced by one of another generation.
    private async Task<bool> HasRpcAsync(CancellationToken stop) =>
        (await client.GetAsync("/shelly", stop).ConfigureAwait(false))["gen"].Number >= 2;
}
