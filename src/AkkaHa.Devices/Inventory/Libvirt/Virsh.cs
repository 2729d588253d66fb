using System.ComponentModel;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Inventory.Libvirt;

internal sealed record VirshAnswer(string Output, string? Problem) : LibvirtAnswer(Problem);

/// <summary>Runs migrations, calls to other hosts and rare commands. The rest uses <c>LibvirtApi</c>.</summary>
internal sealed class Virsh(string uri, IToolRunner tools, LibvirtHealth? health = null)
{
    // For what virsh itself prints. The errors of libvirt's daemon stay in the daemon's language.
    private static readonly Dictionary<string, string?> Environment = new() { ["LC_ALL"] = "C", ["LANGUAGE"] = null };

    /// <summary>A client for another node's libvirt.</summary>
    public Virsh At(string other) => new(other, tools);

    public Task<VirshAnswer> RunAsync(
        TimeSpan timeout, CancellationToken cancellationToken, params IReadOnlyList<string> arguments) =>
        RunAsync("", timeout, cancellationToken, arguments);

    /// <summary>
    /// Runs one command, with <paramref name="input"/> as its <c>/dev/stdin</c>. libvirt's errors are returned, not
    /// thrown. After a timeout or cancellation, libvirt may still complete the command.
    /// </summary>
    public async Task<VirshAnswer> RunAsync(
        string input, TimeSpan timeout, CancellationToken cancellationToken, IReadOnlyList<string> arguments)
    {
        try
        {
            var command = new ToolCommand("virsh", ["--quiet", "--connect", uri, .. arguments], timeout)
            {
                Input = input,
                Environment = Environment,
            };
            var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            var isAnswered = !result.TimedOut
                && !result.Error.Contains("failed to connect to the hypervisor", StringComparison.Ordinal);
            health?.Note(isAnswered);
            if (result.Succeeded)
                return new VirshAnswer(result.Output, null);
            var error = string.Join(' ', result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Replace("error: ", "", StringComparison.Ordinal).Trim()));
            return new VirshAnswer(result.Output, result.TimedOut
                ? FormattableString.Invariant(
                    $"libvirt ({uri}) did not answer 'virsh {arguments[0]}' within {timeout.TotalSeconds:0.#} s")
                : $"libvirt ({uri}) refused 'virsh {arguments[0]}': {error}")
            {
                IsAnswered = isAnswered,
                TimedOut = result.TimedOut,
            };
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return new VirshAnswer("", e.Message) { IsAnswered = false };
        }
    }
}
