using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using AkkaHa.Cluster;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.Remoting;
using AkkaHa.Protocol;

namespace AkkaHa.Operator;

/// <summary>Connects to gateways through its own actor system. It reaches any node, but is slow to start.</summary>
internal sealed class RemotingConnection : IGatewayConnection
{
    private readonly ActorSystem _system;
    private readonly ConcurrentDictionary<(string Host, int Port), NodeEndpoint> _actual = [];

    public RemotingConnection(NodeEndpoint node)
    {
        // Akka.Remote would wrap the reason in several layers of its own exceptions.
        node.Tls?.Files.Verify();
        var config = ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              actor.provider = remote
              # A node that was not there when it was asked first can be asked again at once.
              remote.retry-gate-closed-for = 100ms
              coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off }
            }
            """)
            .WithFallback(RemotingConfiguration.Of(LocalAddress.Toward(node.Host, node.Port), 0, node.Tls, node.Nodes))
            .WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration));
        _system = ActorSystem.Create("akkaha-operator", config);
    }

    public async Task<object> Ask(NodeEndpoint node, object message, TimeSpan timeout)
    {
        try
        {
            var actual = _actual.GetValueOrDefault((node.Host, node.Port));
            return await Ask(actual ?? node, message, timeout, mayRedirect: actual is null).ConfigureAwait(false);
        }
        catch (OperatorException)
        {
            if (await LocalDaemon.StateAsync(node).ConfigureAwait(false) is { } state)
                throw new OperatorException(state);
            throw;
        }
    }

    private async Task<object> Ask(NodeEndpoint node, object message, TimeSpan timeout, bool mayRedirect)
    {
        using var failure = new ConnectionWatch(_system, node);
        try
        {
            var answer = Gateway(node).Ask<object>(message, timeout);
            Task[] ends = mayRedirect ? [answer, failure.Reason, failure.ActualEndpoint] : [answer, failure.Reason];
            var first = await Task.WhenAny(ends).ConfigureAwait(false);
            if (first == failure.ActualEndpoint)
            {
                // The node has dropped the message, so even a command can be sent again.
                _actual[(node.Host, node.Port)] = await failure.ActualEndpoint.ConfigureAwait(false);
                return await Ask(node, message, timeout).ConfigureAwait(false);
            }

            return first == answer
                ? await answer.ConfigureAwait(false)
                : throw new OperatorException(await failure.Reason.ConfigureAwait(false));
        }
        catch (Exception e) when (e is AskTimeoutException or TaskCanceledException)
        {
            var certificate = node.Tls is null
                ? "If the cluster requires a certificate, specify --tls FILE or --config FILE."
                : "Also check that the cluster trusts this certificate.";
            throw new OperatorException(string.Create(
                CultureInfo.InvariantCulture,
                $"{node} did not answer within {timeout.TotalSeconds:0.#} s. "
                + $"Check the address, and that the daemon is running. {certificate}"));
        }
        // An error on the node comes back as its original exception, or as the serializer's substitute.
        catch (Exception e) when (e is not (OperationCanceledException or OperatorException))
        {
            throw new OperatorException($"{node} could not answer: {e.Message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate().ConfigureAwait(false);
        _system.Dispose();
    }

    private ActorSelection Gateway(NodeEndpoint node) =>
        _system.ActorSelection(
            new RootActorPath(new Address("akka.tcp", "akkaha", node.Host, node.Port)) / "user" / ActorNames.Gateway);
}
