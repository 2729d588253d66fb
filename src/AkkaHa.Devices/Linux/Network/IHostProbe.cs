using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Network;

/// <summary>Finds out whether the host of another node is on the network, with its daemon or without.</summary>
public interface IHostProbe
{
    /// <summary>Whether the kernel of that host answers in time. It is on then. Silence proves nothing.</summary>
    Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default);

    /// <summary>The same, telling a refused connection from an accepted one.</summary>
    async Task<HostReply> ProbeAsync(NodeName node, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        await AnswersAsync(node, timeout, cancellationToken).ConfigureAwait(false)
            ? HostReply.Accepted
            : HostReply.Silent;
}
