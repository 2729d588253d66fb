using System.Security.Cryptography;

namespace AkkaHa.Devices.Fencing;

/// <summary>The timeouts, retries and delays of a fence device.</summary>
public sealed record FenceTiming
{
    private const int Steps = 1000;

    /// <summary>The time limit for a whole <c>off</c> or <c>on</c>, including reading the state back.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The time limit for one call of the device's tool.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval between readings of the state after a command.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How often a failed command is retried.</summary>
    public int Retries { get; init; } = 1;

    /// <summary>The delay before an <c>off</c>. If two nodes fence each other, the one without a delay wins.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.Zero;

    /// <summary>
    /// The maximum random addition to <see cref="Delay"/>, drawn for each command. For devices that cannot handle many
    /// commands at once.
    /// </summary>
    public TimeSpan RandomDelay { get; init; } = TimeSpan.Zero;

    /// <summary>Waits before an <c>off</c>.</summary>
    internal Task WaitAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var delay = Delay + (RandomDelay * (RandomNumberGenerator.GetInt32(Steps + 1) / (double)Steps));
        return delay > TimeSpan.Zero ? Task.Delay(delay, time, cancellationToken) : Task.CompletedTask;
    }
}
