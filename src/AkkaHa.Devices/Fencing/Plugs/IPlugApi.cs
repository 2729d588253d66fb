namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>One relay, in the API of its firmware. Every call may throw <see cref="PlugException"/>.</summary>
internal interface IPlugApi
{
    Task<bool> IsOnAsync(CancellationToken stop);

    Task SwitchAsync(bool on, CancellationToken stop);

    /// <summary>The settings that are wrong for a host's outlet, each as a phrase that says how to fix it.</summary>
    Task<IReadOnlyList<string>> WrongSettingsAsync(CancellationToken stop);
}

/// <summary>A request failed. The message completes a sentence that begins with "the plug".</summary>
internal sealed class PlugException(string message) : Exception(message)
{
    public bool IsRefusedLogin { get; init; }
}
