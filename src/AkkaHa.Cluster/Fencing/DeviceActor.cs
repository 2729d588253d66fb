using Akka.Actor;

namespace AkkaHa.Cluster.Fencing;

/// <summary>An actor whose calls to fence devices are cancelled when it stops or restarts.</summary>
internal abstract class DeviceActor : ReceiveActor
{
    private readonly CancellationTokenSource _stopped = new();

    protected CancellationToken Stopped => _stopped.Token;

    /// <inheritdoc />
    protected override void PostStop()
    {
        _stopped.Cancel();
        _stopped.Dispose();
    }
}
