using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>Two real libvirt daemons without any certificates, whose QEMUs do not run as root.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class MigrationEncryptionTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string One = "unprivileged1";
    private const string Two = "unprivileged2";

    // If QEMU's user cannot open /dev/kvm, libvirt probes QEMU again for every call.
    private const string Unprivileged = """
        group=$(stat -c %g /dev/kvm || echo 64055)
        sed -i "/^user/s/root/libvirt-qemu/; /^group/s/root/+$group/" /etc/libvirt/qemu.conf
        """;

    private static readonly ResourceId Id = ResourceId.Vm(163);

    private readonly TempFolder _folder = new();
    private readonly List<LibvirtHypervisor> _drivers = [];
    private readonly TappedVirsh _virsh = new();
    private readonly int _diskPort = Ports.Free();
    private ChildProcess _disk = null!;

    private VmDefinition Guest =>
        new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0163"), [new VmDisk($"nbd://127.0.0.1:{_diskPort}/disk")])
        {
            MemoryMib = 16,
        };

    public async Task InitializeAsync()
    {
        await File.WriteAllBytesAsync(_folder["disk"], new byte[1 << 20]);
        _disk = ChildProcess.Start(new ChildOptions(
            "qemu-nbd", ["-t", "-e", "8", "-f", "raw", "-x", "disk", "-b", "127.0.0.1", "-p", $"{_diskPort}", _folder["disk"]]));
        await Real.EventuallyAsync(
            () => Real.Tools.RunAsync(new("qemu-img", ["info", Guest.Disks[0].Path], Real.Patience)),
            info => info.Succeeded,
            "the disk's server");
        foreach (var node in new[] { One, Two })
        {
            daemons.Prepare(node, Unprivileged);
            await daemons.ReadyAsync(node);
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var driver in _drivers)
            await driver.DisposeAsync();
        foreach (var node in new[] { One, Two })
        {
            await daemons.EmptyAsync(node, Guest.GuestName);
            Array.ForEach(Directory.GetFiles(Certificates(node)), File.Delete);
        }

        _disk.Process.Kill();
        _disk.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Memory_is_encrypted_in_both_directions()
    {
        var (one, two) = (await RunningAsync(), Driver(Two));

        Assert.False(await IsMovedInTheClearAsync(one, two, token: 2));
        Assert.False(await IsMovedInTheClearAsync(two, one, token: 3));

        var keys = Directory.GetFiles(Certificates(One))
            .Where(file => File.ReadAllText(file).Contains("PRIVATE KEY", StringComparison.Ordinal));
        var owners = await Real.RunAsync("stat", ["-c", "%u %a", .. keys.Order()]);
        Assert.Equal("0 600\n64055 600\n64055 600", owners.Output.Trim());
    }

    [Fact]
    public async Task A_guest_still_migrates_to_and_from_a_node_that_does_not_encrypt()
    {
        var (one, older) = (await RunningAsync(), Driver(Two, encrypts: false));

        Assert.True(await IsMovedInTheClearAsync(one, older, token: 2));
        Assert.True(await IsMovedInTheClearAsync(older, one, token: 3));
    }

    [Fact]
    public async Task Other_certificates_are_left_alone_and_memory_takes_the_connection_of_libvirt()
    {
        var (one, two) = (await RunningAsync(), Driver(Two));
        var theirs = Path.Combine(Certificates(Two), "server-cert.pem");
        await File.WriteAllTextAsync(theirs, "for VNC");

        await MoveAsync(one, two, token: 2);
        Assert.Contains("--tunnelled", _virsh.Migration);
        await MoveAsync(two, one, token: 3);
        Assert.Contains("--tunnelled", _virsh.Migration);

        Assert.Equal("for VNC", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(Certificates(Two)))));
    }

    [Fact]
    public async Task A_guest_stays_if_neither_QEMU_nor_the_connection_of_libvirt_would_encrypt_it()
    {
        var one = await RunningAsync();
        await File.WriteAllTextAsync(Path.Combine(Certificates(Two), "server-cert.pem"), "for VNC");
        var incoming = await Driver(Two).PrepareIncomingAsync(Guest, Real.Token(2), "tcp:127.0.0.1:0");
        var plain = LibvirtDestination.Parse(incoming.Address!)! with { Uri = $"qemu+tcp://127.0.0.1:{Ports.Free()}/system" };

        var copied = await one.CopyToSwitchOverAsync(Id, $"{plain}", new(), _ => { });

        Assert.Equal(MigrationStage.Failed, copied.Stage);
        Assert.Contains($"on {Two}, /etc/pki/qemu holds certificates", copied.Detail, StringComparison.Ordinal);
        Assert.Empty(_virsh.Migration);
    }

    [Fact]
    public async Task A_ticket_of_another_destination_waits_until_the_current_one_is_loaded()
    {
        var certificates = CertificatesOfOne(Real.Time);
        var (first, second) = (MigrationIdentity.Create().Ticket, MigrationIdentity.Create().Ticket);
        string Content(string name) => File.ReadAllText(Path.Combine(Certificates(One), name));
        using var loading = await certificates.PresentAsync(first, default);
        (await certificates.PresentAsync(first, default)).Dispose();

        var waiting = certificates.PresentAsync(second, default);
        var own = await certificates.OfferAsync();

        Assert.False(waiting.IsCompleted);
        Assert.EndsWith(first.Key, Content("client-key.pem"), StringComparison.Ordinal);
        Assert.EndsWith(own.Authority + first.Authority, Content("ca-cert.pem"), StringComparison.Ordinal);
        loading.Dispose();
        (await waiting.WaitAsync(Real.Patience)).Dispose();
        Assert.EndsWith(second.Authority + own.Authority, Content("ca-cert.pem"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_identity_outlasts_its_daemon_but_not_an_idle_hour()
    {
        var time = new ManualTime();
        var first = await CertificatesOfOne(time).OfferAsync();

        time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(first, await CertificatesOfOne(time).OfferAsync());
        time.Advance(TimeSpan.FromHours(1));
        Assert.NotEqual(first, await CertificatesOfOne(time).OfferAsync());
    }

    private string Certificates(string node) => $"/proc/{daemons.ProcessOf(node)}/root/etc/pki/qemu";

    private LibvirtCertificates CertificatesOfOne(TimeProvider time) =>
        new(new LibvirtFiles(Settings(One)), () => Task.FromResult<uint?>(null), time);

    private LibvirtSettings Settings(string node) => new(new NodeName(node), daemons.UriOf(node), _folder[node])
    {
        MigrationUri = daemons.UriOf(node),
        Timeouts = new() { Command = Real.Patience },
    };

    private LibvirtHypervisor Driver(string node, bool encrypts = true)
    {
        _drivers.Add(new LibvirtHypervisor(Settings(node) with { EncryptsMigrations = encrypts }, _virsh, Real.Time));
        return _drivers[^1];
    }

    private async Task<LibvirtHypervisor> RunningAsync()
    {
        var node = Driver(One);
        var started = await node.SpawnPausedAsync(Guest, Real.Token(1));
        Assert.True(started.Runs, started.Detail);
        Assert.True((await node.ContinueAsync(Id)).Runs);
        return node;
    }

    private async Task<bool> IsMovedInTheClearAsync(LibvirtHypervisor source, LibvirtHypervisor target, int token)
    {
        using var wiretap = new Wiretap(_virsh.Port = Ports.Free());
        await MoveAsync(source, target, token);
        return wiretap.HasSeenMemory;
    }

    private async Task MoveAsync(LibvirtHypervisor source, LibvirtHypervisor target, int token)
    {
        var incoming = await target.PrepareIncomingAsync(Guest, Real.Token(token), "tcp:127.0.0.1:0");
        Assert.True(incoming.Address is not null, incoming.Outcome.Detail);
        var copied = await source.CopyToSwitchOverAsync(Id, incoming.Address, new(), _ => { });
        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.Equal(RunState.Arrived, Assert.Single(await target.ListAsync()).State);
        Assert.True((await target.ContinueAsync(Id)).Runs);
    }

    /// <summary>Leads the memory through a <see cref="Wiretap"/>.</summary>
    private sealed class TappedVirsh : IToolRunner
    {
        public int Port { get; set; }

        public IReadOnlyList<string> Migration { get; private set; } = [];

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            if (!command.Arguments.Contains("migrate"))
                return Real.Tools.RunAsync(command, cancellationToken);
            Migration = [.. command.Arguments.Select(each => each == "tcp://127.0.0.1" ? $"tcp://{Wiretap.Host}:{Port}" : each)];
            return Real.Tools.RunAsync(command with { Arguments = Migration }, cancellationToken);
        }
    }
}
