using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>Checks whether another node's host is reachable, even if its daemon is down.</summary>
internal interface IHostProbe
{
    /// <summary>Whether the host's kernel answers in time, which shows that it is on. Silence proves nothing.</summary>
    Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default);

    /// <summary>Probes the host, and distinguishes a refused connection from an accepted one.</summary>
    async Task<HostReply> ProbeAsync(NodeName node, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        await AnswersAsync(node, timeout, cancellationToken).ConfigureAwait(false)
            ? HostReply.Accepted
            : HostReply.Silent;
}
