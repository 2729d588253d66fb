using System.ComponentModel;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>What <c>virsh</c> answered.</summary>
/// <param name="Output">Its standard output.</param>
/// <param name="Problem">Why it did not do what it was asked; null if it did.</param>
internal sealed record VirshAnswer(string Output, string? Problem)
{
    /// <summary>Whether libvirt answered at all, if only with a refusal.</summary>
    public bool IsHeard { get; init; } = true;

    /// <summary>Whether libvirt answered other commands, but did not finish this one within its limit.</summary>
    public bool IsOverdue { get; init; }
}

/// <summary>Talks to libvirt through its shell.</summary>
internal sealed class Virsh(string uri, IToolRunner tools)
{
    // More than the longest string that libvirt's protocol carries, so that no XML is cut short.
    private const int MaxOutputBytes = 8 * 1024 * 1024;

    // Texts are told apart by their English words.
    private static readonly Dictionary<string, string?> Environment = new() { ["LC_ALL"] = "C", ["LANGUAGE"] = null };

    /// <summary>Talks to another node's libvirt.</summary>
    public Virsh At(string other) => new(other, tools);

    public Task<VirshAnswer> RunAsync(TimeSpan timeout, CancellationToken cancellationToken, params IReadOnlyList<string> arguments) =>
        RunAsync("", timeout, cancellationToken, arguments);

    /// <summary>Runs one command of the shell; does not throw for what libvirt does.</summary>
    /// <param name="input">What a command that reads <c>/dev/stdin</c> is given.</param>
    /// <param name="timeout">For the whole call.</param>
    /// <param name="cancellationToken">Ends the call; libvirt may go on with what it has begun.</param>
    /// <param name="arguments">The command and its arguments.</param>
    public async Task<VirshAnswer> RunAsync(string input, TimeSpan timeout, CancellationToken cancellationToken, IReadOnlyList<string> arguments)
    {
        try
        {
            var command = new ToolCommand("virsh", ["--quiet", "--connect", uri, .. arguments], timeout)
            {
                Input = input,
                Environment = Environment,
                OutputLimitBytes = MaxOutputBytes,
            };
            var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            if (result.Succeeded)
                return new VirshAnswer(result.Output, null);
            var told = string.Join(' ', result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Replace("error: ", "", StringComparison.Ordinal).Trim()));
            return new VirshAnswer(result.Output, result.TimedOut
                ? FormattableString.Invariant($"libvirt ({uri}) did not answer 'virsh {arguments[0]}' within {timeout.TotalSeconds:0.#} s")
                : $"libvirt ({uri}) refused 'virsh {arguments[0]}': {told}")
            {
                IsHeard = !result.TimedOut && !told.Contains("failed to connect to the hypervisor", StringComparison.Ordinal),
            };
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return new VirshAnswer("", e.Message) { IsHeard = false };
        }
    }
}
