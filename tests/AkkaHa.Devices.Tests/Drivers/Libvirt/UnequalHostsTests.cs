using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>Moves to a real libvirt without AppArmor, and setup's test of a migration.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class UnequalHostsTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string Name = "vm-185";

    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private LibvirtHypervisor _confined = null!;
    private LibvirtHypervisor _plain = null!;

    public async Task InitializeAsync()
    {
        await daemons.ReadyAsync("pve1");
        await daemons.ReadyAsync("pve2");
        _confined = new(Settings("pve1"), Real.Tools, EditedCalls.WithAppArmor(daemons.UriOf("pve1")), Real.Time);
        _plain = new(Settings("pve2"), Real.Tools, Real.Time);
    }

    public async Task DisposeAsync()
    {
        await _confined.DisposeAsync();
        await _plain.DisposeAsync();
        await daemons.EmptyAsync("pve1", Name);
        await daemons.EmptyAsync("pve2", Name);
        if (File.Exists(_folder["nbd.pid"]))
            await Real.RunAsync("kill", File.ReadAllText(_folder["nbd.pid"]).Trim());
        _folder.Dispose();
    }

    [Fact]
    public async Task A_confined_guest_is_known_to_start_on_a_host_without_AppArmor_but_not_to_migrate_there()
    {
        await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "create", _folder.Write("xml", $"""
            <domain type='qemu'><name>{Name}</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>
            <os><type machine='pc'>hvm</type></os></domain>
            """));
        var added = (await ((DomainStore)_confined.Definitions).CaptureAsync(_uuid, Name, default))!;
        var guest = new VmDefinition(added.Id, _uuid, []) { Driver = added.Driver };
        var bundle = DomainBundle.Decode(added.Driver!);
        VmDefinition With(DomainBundle other) => guest with { Driver = guest.Driver! with { Content = other.Encode() } };
        ILiveMoveCheck moves = _plain;

        Assert.Empty(await _plain.CheckAsync([guest]));
        Assert.Contains("security driver apparmor", (await moves.CheckLiveMovesAsync([guest]))[guest.Id]);
        Assert.Empty(await moves.CheckLiveMovesAsync([With(bundle with { RunningSecurity = ["dac"] })]));

        var labelled = bundle.Xml.Replace("</domain>", "<seclabel type='dynamic' model='apparmor'/></domain>");
        var problems = await _plain.CheckAsync([With(bundle with { Xml = labelled })]);
        Assert.Contains("<seclabel> needs the security driver apparmor", problems[guest.Id]);
    }

    [Fact]
    public async Task A_generated_domain_migrates_over_IPv6_and_takes_the_label_of_its_destination()
    {
        CanaryDisk.Create(_folder["disk"]);
        var port = Ports.Free();
        await Real.RunAsync(
            "qemu-nbd", "--fork", $"--pid-file={_folder["nbd.pid"]}", "--persistent", "--shared=2", "--format=raw",
            "--export-name=disk", "--bind=::1", $"--port={port}", _folder["disk"]);
        var guest = new VmDefinition(ResourceId.Vm(185), _uuid, [new($"nbd://[::1]:{port}/disk")]) { MemoryMib = 16 };
        var spawned = await _confined.SpawnPausedAsync(guest, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);
        Assert.True((await _confined.ContinueAsync(guest.Id)).Runs);
        var awaited = await _plain.PrepareIncomingAsync(guest, Real.Token(2), ListenAddress.Of("[::1]"));

        var sent = await _confined.CopyToSwitchOverAsync(guest.Id, awaited.Address!, new(), _ => { });

        Assert.True(sent.Stage == MigrationStage.AtSwitchOver, sent.Detail);
    }

    [Theory]
    [InlineData("127.0.0.1", false, "A test domain migrated live to pve2.")]
    [InlineData("[::1]", false, "A test domain migrated live to pve2.")]
    [InlineData("127.0.0.1", true, "Enable the security driver apparmor on pve2")]
    public async Task Setup_migrates_a_test_domain_and_leaves_none(string host, bool isConfined, string expected)
    {
        var check = new MigrationCheck(
            Settings("pve1") with { MigrationUri = daemons.UriOf("pve2") },
            new SetupPeer(new("pve2"), host, 4400, null, false),
            isConfined ? EditedTools.WithAppArmor : Real.Tools);

        var finding = await check.MigrateAsync(default);

        Assert.True(finding.Text.Contains(expected) && finding.IsProblem == isConfined, finding.Text);
        foreach (var node in new[] { "pve1", "pve2" })
            Assert.DoesNotContain("akkaha", (await Real.RunAsync("virsh", "-c", daemons.UriOf(node), "list")).Output);
    }

    private LibvirtSettings Settings(string node) => new(new NodeName(node), daemons.UriOf(node), _folder[node])
    {
        MigrationUri = daemons.UriOf(node),
        Timeouts = new() { Command = Real.Patience },
    };
}
