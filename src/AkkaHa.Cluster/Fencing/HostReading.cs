using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Asks the host of a node beside its fence devices: <see cref="HostAnswers"/>.</summary>
internal static class HostReading
{
    /// <summary>What the host says: that it is on, or nothing.</summary>
    public static async Task<DeviceWord> AskHostAsync(this NodeContext node, NodeName host, TimeSpan patience, CancellationToken stop) =>
        HostAnswers.Word(host, node.HostProbe is { } probe && await probe.AnswersAsync(host, patience, stop).ConfigureAwait(false));

    /// <summary>Asks the host while its devices are read.</summary>
    public static async Task<(T Read, DeviceWord Host)> WithHostAsync<T>(this Task<T> reading, NodeContext node, NodeName host, CancellationToken stop)
    {
        var word = await node.AskHostAsync(host, HostAnswers.ShortPatience, stop).ConfigureAwait(false);
        return (await reading.ConfigureAwait(false), word);
    }
}
