using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>Passes each <see cref="IHostRequest"/> to the daemon, which answers it outside the actor.</summary>
internal sealed class HostRequestActor : ReceiveActor
{
    public HostRequestActor(NodeName self, Func<IHostRequest, Task<object>> answer)
    {
        Receive<IHostRequest>(request => AnswerAsync(request)
            .PipeTo(Sender, failure: cause => new CommandRefused($"{self}: {cause.GetBaseException().Message}")));

        async Task<object> AnswerAsync(IHostRequest request)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return await answer(request).ConfigureAwait(false);
        }
    }
}
