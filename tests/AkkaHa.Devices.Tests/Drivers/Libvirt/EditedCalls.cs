using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>A call that has not reached libvirt yet.</summary>
internal sealed record PendingCall(Procedure Procedure, byte[] Arguments, Func<Task<RpcMessage>> SendAsync)
{
    /// <summary>The last argument of most procedures.</summary>
    public int Flags => new XdrReader(Arguments[^4..]).Int();
}

/// <summary>Calls the real libvirt, and lets a test act before and after each call.</summary>
internal sealed class EditedCalls(string uri, Func<PendingCall, Task<RpcMessage>>? edit = null) : ILibvirtTransport
{
    private readonly LibvirtConnections _real = new(uri, new Virsh(uri, Real.Tools));
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Listening => _listening.Task;

    public bool LosesEvents { get; set; }

    public LibvirtApi Api => new(uri, this, Real.Patience, Real.Time);

    /// <inheritdoc cref="EditedTools.WithAppArmor" />
    public static EditedCalls WithAppArmor(string uri) => new(uri, async call =>
    {
        var reply = await call.SendAsync();
        if (reply.IsError || call.Procedure != Procedure.GetXml || !((XmlForm)call.Flags).HasFlag(XmlForm.Migratable))
            return reply;
        var xml = new XdrReader(reply.Body).Text().Replace("</domain>", $"{EditedTools.AppArmorLabel}</domain>");
        return reply with { Body = new XdrWriter().Text(xml).ToArray() };
    });

    public Task<RpcMessage> CallAsync(Procedure procedure, byte[] arguments, CancellationToken cancellationToken) =>
        edit?.Invoke(new(procedure, arguments, () => _real.CallAsync(procedure, arguments, cancellationToken)))
        ?? _real.CallAsync(procedure, arguments, cancellationToken);

    public Task FollowAsync(Action onListening, Action<LifecycleEvent> onEvent, CancellationToken cancellationToken) =>
        _real.FollowAsync(
            () =>
            {
                onListening();
                _listening.TrySetResult();
            },
            each =>
            {
                if (!LosesEvents)
                    onEvent(each);
            },
            cancellationToken);

    public void Dispose() => _real.Dispose();
}
