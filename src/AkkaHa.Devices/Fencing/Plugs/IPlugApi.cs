namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>One relay, in the API of its firmware. Every call may throw <see cref="PlugException"/>.</summary>
internal interface IPlugApi
{
    Task<bool> IsOnAsync(CancellationToken stop);

    Task SwitchAsync(bool on, CancellationToken stop);

    /// <summary>The settings that make the plug switch the relay by itself, each as a phrase.</summary>
    Task<IReadOnlyList<string>> AutomationsAsync(CancellationToken stop);
}

/// <summary>A request failed. The message completes a sentence that begins with "the plug".</summary>
internal sealed class PlugException(string message) : Exception(message);
