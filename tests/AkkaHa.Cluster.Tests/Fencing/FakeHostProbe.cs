using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Cluster.Tests.Fencing;

internal sealed class FakeHostProbe : IHostProbe
{
    public bool Answers { get; set; }

    public Task<bool> AnswersAsync(NodeName node, TimeSpan patience, CancellationToken cancellationToken = default) => Task.FromResult(Answers);
}
