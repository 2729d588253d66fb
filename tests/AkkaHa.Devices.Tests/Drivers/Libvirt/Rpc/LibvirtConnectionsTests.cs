using System.Threading.Channels;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Rpc;

/// <summary>The connections to a libvirt of their own, which the tests restart and freeze.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class LibvirtConnectionsTests : IDisposable
{
    private const string Node = "called";
    private const string Name = "a': ü";

    private readonly LibvirtDaemons _daemons = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private EditedCalls? _calls;

    private string Xml => $"""
        <domain type='qemu'><name>{Name}</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>
        <os><type machine='pc'>hvm</type></os></domain>
        """;

    public void Dispose()
    {
        _calls?.Dispose();
        _daemons.Dispose();
    }

    [Fact]
    public async Task A_refusal_has_its_number_and_an_unknown_domain_no_state()
    {
        var libvirt = await ConnectAsync();
        Assert.Null((await libvirt.DefineAsync(Xml)).Problem);

        var unknown = await libvirt.XmlAsync(Guid.NewGuid());
        var states = await libvirt.StatesAsync([Guid.NewGuid(), _uuid]);

        Assert.True(unknown is { IsAnswered: true, IsUnknownDomain: true, Value: null }, unknown.Problem);
        Assert.Equal(new DomainIdentity(Name, _uuid, -1), Assert.Single(states.Value!, each => each.IsShutOff).Domain);
    }

    [Fact]
    public async Task The_first_call_after_a_restart_of_libvirt_succeeds()
    {
        var libvirt = await ConnectAsync();
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => libvirt.PingAsync()));

        await _daemons.RestartAsync(Node);

        Assert.Null((await libvirt.DefineAsync(Xml)).Problem);
    }

    [Fact]
    public async Task A_hung_libvirt_does_not_carry_out_an_abandoned_call_when_it_wakes_up()
    {
        var libvirt = await ConnectAsync();
        await libvirt.PingAsync();
        await Real.FreezeAsync(_daemons.ProcessOf(Node));

        var abandoned = await libvirt.Within(TimeSpan.FromMilliseconds(100)).DefineAsync(Xml);
        var waiting = libvirt.PingAsync();
        await Real.RunAsync("kill", "-CONT", $"{_daemons.ProcessOf(Node)}");

        Assert.False(abandoned.IsAnswered);
        Assert.Null((await waiting).Problem);
        // This takes longer than the abandoned call would have.
        await libvirt.DefineAsync(Xml.Replace(Name, "other").Replace($"{_uuid}", $"{Guid.NewGuid()}"));
        Assert.Equal(["other"], (await libvirt.ListAsync()).Value!.Select(domain => domain.Name));
    }

    [Fact]
    public async Task Events_arrive_with_their_domain_and_again_after_a_restart_of_libvirt()
    {
        var libvirt = await ConnectAsync();
        var arrived = Channel.CreateUnbounded<LifecycleEvent>();
        using var events = new LifecycleEvents(_calls!, each => arrived.Writer.TryWrite(each), Real.Time);
        events.Start();
        await _calls!.Listening.WaitAsync(Real.Patience);
        await _daemons.RestartAsync(Node, () => Real.EventuallyAsync(() => events.IsListening, still => !still, "the end"));
        await Real.EventuallyAsync(() => events.IsListening, isListening => isListening, "a new connection");

        await libvirt.CreatePausedAsync(Xml);
        await Real.RunAsync("virsh", "-c", libvirt.Uri, "destroy", $"{_uuid}");

        using var patience = new CancellationTokenSource(Real.Patience);
        var changes = arrived.Reader.ReadAllAsync(patience.Token);
        Assert.Equal(new(_uuid, DomainChange.Started), await changes.FirstAsync());
        Assert.True(await changes.ContainsAsync(new(_uuid, DomainChange.StoppedByDestroyOrCrash)));
    }

    [Fact]
    public async Task A_socket_that_asks_for_SASL_is_refused_with_the_remedy()
    {
        var home = _daemons.Prepare(Node, """sed -i 's/"none"/"sasl"/' "$1/libvirtd.conf" """);
        _calls = new EditedCalls(_daemons.UriOf(Node));

        var refused = await Real.EventuallyAsync(
            _calls.Api.PingAsync, answer => answer.Problem?.Contains(home + "/libvirt-sock:") != true, "libvirt's start");

        Assert.Contains("auth_unix_rw", refused.Problem, StringComparison.Ordinal);
    }

    private async Task<LibvirtApi> ConnectAsync()
    {
        await _daemons.ReadyAsync(Node);
        return (_calls = new EditedCalls(_daemons.UriOf(Node))).Api;
    }
}
