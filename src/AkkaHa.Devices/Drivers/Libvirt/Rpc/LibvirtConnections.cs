using System.Collections.Concurrent;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>Carries calls to this host's libvirt, and its events back. No answer is an <see cref="IOException"/>.</summary>
internal interface ILibvirtTransport : IDisposable
{
    /// <summary>Makes one call. libvirt may still complete a call that was cancelled.</summary>
    Task<RpcMessage> CallAsync(Procedure procedure, byte[] arguments, CancellationToken cancellationToken);

    /// <summary>Reports events until the connection ends, which throws.</summary>
    Task FollowAsync(Action onListening, Action<LifecycleEvent> onEvent, CancellationToken cancellationToken);
}

/// <summary>
/// Keeps a few connections open. Each call has one to itself, because libvirt stops reading a connection that has five
/// open calls. A call is abandoned by closing its connection, so a hung libvirt holds no thread.
/// </summary>
internal sealed class LibvirtConnections(string uri, Virsh virsh) : ILibvirtTransport
{
    private const int MaxIdle = 4;

    // Values of virDomainEventID: the lifecycle, and I/O errors.
    private static readonly int[] Subscriptions = [0, 4];
    private static readonly TimeSpan SessionStartTimeout = TimeSpan.FromSeconds(30);

    private readonly LibvirtAddress _address = new(uri);
    private readonly ConcurrentStack<RpcConnection> _idle = new();
    private volatile bool _isDisposed;

    public async Task<RpcMessage> CallAsync(Procedure procedure, byte[] arguments, CancellationToken cancellationToken)
    {
        var connection = await TakeIdleAsync(cancellationToken).ConfigureAwait(false)
            ?? await OpenAsync(cancellationToken).ConfigureAwait(false);
        var reply = await CallOrCloseAsync(connection, procedure, arguments, cancellationToken).ConfigureAwait(false);
        _idle.Push(connection);
        CloseIdle(keep: _isDisposed ? 0 : MaxIdle);
        return reply;
    }

    public async Task FollowAsync(
        Action onListening, Action<LifecycleEvent> onEvent, CancellationToken cancellationToken)
    {
        using var connection = await RpcConnection.OpenAsync(_address, cancellationToken).ConfigureAwait(false);
        foreach (var kind in Subscriptions)
        {
            var forAllDomains = new XdrWriter().Int(kind).Optional(null).ToArray();
            await connection.SendAsync(Procedure.Subscribe, forAllDomains, cancellationToken).ConfigureAwait(false);
        }

        for (var unconfirmed = Subscriptions.Length; ;)
        {
            var message = await connection.ReceiveAsync(cancellationToken).ConfigureAwait(false);
            if (message.IsError)
                throw new IOException(message.Error().Text);
            if (message.IsReply && --unconfirmed == 0)
                onListening();
            if (LifecycleEvent.Of(message) is { } lifecycleEvent)
                onEvent(lifecycleEvent);
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        CloseIdle(keep: 0);
    }

    private static async Task<RpcMessage> CallOrCloseAsync(
        RpcConnection connection, Procedure procedure, byte[] arguments, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.CallAsync(procedure, arguments, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// A connection on which libvirt has just answered. A hung libvirt would otherwise find the call when it wakes up,
    /// and reset or resume a guest long after the caller has given up.
    /// </summary>
    private async Task<RpcConnection?> TakeIdleAsync(CancellationToken cancellationToken)
    {
        while (_idle.TryPop(out var connection))
        {
            try
            {
                await CallOrCloseAsync(connection, Procedure.GetLibraryVersion, [], cancellationToken)
                    .ConfigureAwait(false);
                return connection;
            }
            catch (IOException)
            {
                // libvirt has restarted.
            }
        }

        return null;
    }

    private async Task<RpcConnection> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await RpcConnection.OpenAsync(_address, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException) when (_address.IsStartedByClients)
        {
            await virsh.RunAsync(SessionStartTimeout, cancellationToken, "uri").ConfigureAwait(false);
            return await RpcConnection.OpenAsync(_address, cancellationToken).ConfigureAwait(false);
        }
    }

    private void CloseIdle(int keep)
    {
        while (_idle.Count > keep && _idle.TryPop(out var connection))
            connection.Dispose();
    }
}
