using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>A real libvirtd and virtlockd that write their errors in German.</summary>
[Collection(LibvirtCollection.Name)]
[SupportedOSPlatform("linux")]
[Requires("root", "libvirtd", "virtlockd", "virsh", "qemu-system-x86_64", "/usr/share/i18n/locales/de_DE")]
[Requires("/usr/share/locale/de/LC_MESSAGES/libvirt.mo")]
public sealed class LibvirtRefusalsTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string Node = "german";
    private const string Name = "laden";
    private const string Agent = "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>";

    private const string Host = """
        mkdir "$1/locks"
        localedef -i de_DE -f UTF-8 "$1/de_DE.UTF-8"
        export LOCPATH="$1" LC_ALL=de_DE.UTF-8
        echo 'lock_manager = "lockd"' >>/etc/libvirt/qemu.conf
        echo "file_lockspace_dir = \"$1/locks\"" >/etc/libvirt/qemu-lockd.conf
        setpriv --pdeathsig KILL virtlockd --pid-file "$1/virtlockd.pid" &
        until [ -S /run/libvirt/virtlockd-sock ]; do sleep 0.1; done
        """;

    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private LibvirtSettings _settings = null!;
    private LibvirtHypervisor _driver = null!;
    private string _home = "";

    public async Task InitializeAsync()
    {
        _home = daemons.Prepare(Node, Host);
        await daemons.ReadyAsync(Node);
        _settings = new(new NodeName(Node), daemons.UriOf(Node), _folder[Node])
        {
            Timeouts = new() { Command = Real.Patience },
        };
        _driver = new(_settings, Real.Tools, Real.Time);
        CanaryDisk.Create(_folder["disk"]);
    }

    public async Task DisposeAsync()
    {
        await _driver.DisposeAsync();
        await daemons.EmptyAsync(Node, Name);
        await Real.Tools.RunAsync(new("virsh", ["-c", _settings.Uri, "undefine", Name], Real.Patience));
        _folder.Dispose();
    }

    [Theory]
    [InlineData("", AgentAnswer.NoChannel)]
    [InlineData(Agent, AgentAnswer.Silent)]
    public async Task A_guest_without_an_agent_channel_does_not_fail_its_check(string channel, AgentAnswer expected)
    {
        var guest = await AddAsync(channel);
        Assert.Equal(StartVerdict.Started, (await StartAsync(guest)).Verdict);

        Assert.Equal(expected, await _driver.PingAgentAsync(guest.Id, Real.Patience));
    }

    [Fact]
    public async Task A_guest_that_runs_already_counts_as_resumed()
    {
        var guest = await AddAsync();
        await StartAsync(guest);
        using var calls = new EditedCalls(_settings.Uri);
        var refusal = await calls.Api.ResumeAsync(_uuid);

        Assert.DoesNotContain("already running", refusal.Problem!, StringComparison.Ordinal);
        var refusals = new LibvirtRefusals(_settings, calls.Api);
        Assert.Equal(StartVerdict.Started, await refusals.OfResumeAsync(_uuid, refusal, default));
        Assert.Equal(StartVerdict.Started, (await _driver.ContinueAsync(guest.Id)).Verdict);
    }

    [Fact]
    public async Task A_start_is_repeated_while_libvirt_still_lists_the_previous_run()
    {
        var guest = await AddAsync();
        await Real.RunAsync("virsh", "-c", _settings.Uri, "start", Name);
        var attempts = 0;

        // The run ends only after libvirt has refused the first attempt.
        await _driver.DisposeAsync();
        _driver = new(_settings, Real.Tools, new EditedCalls(_settings.Uri, async call =>
        {
            var result = await call.SendAsync();
            if (call.Procedure == Procedure.Create && ++attempts == 1)
                await Real.RunAsync("virsh", "-c", _settings.Uri, "destroy", Name);
            return result;
        }), Real.Time);
        await _driver.SpawnPausedAsync(guest, Real.Token(4));

        Assert.Equal(2, attempts);
        Assert.Contains("paused", (await Real.RunAsync("virsh", "-c", _settings.Uri, "domstate", Name)).Output);
    }

    [Fact]
    public async Task A_lock_of_another_hosts_virtlockd_is_a_wait()
    {
        var guest = await AddAsync();
        var resource = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(_folder["disk"])));
        using (var otherHost = File.Open($"{_home}/locks/{resource}", FileMode.Create, FileAccess.Write, FileShare.Write))
        {
            otherHost.Lock(0, 1);

            var refused = await StartAsync(guest);

            Assert.True(refused is { Verdict: StartVerdict.DiskLocked, Guest: null }, $"{refused}");
            Assert.Contains(resource, refused.Detail, StringComparison.Ordinal);
            Assert.DoesNotContain("is locked", refused.Detail, StringComparison.Ordinal);
            Assert.Empty(await _driver.ListAsync());
        }

        Assert.Equal(StartVerdict.Started, (await StartAsync(guest)).Verdict);
    }

    [Theory]
    [InlineData("<disk type='file'><source file='/no/such.raw'/><target dev='hdb'/></disk>", StartVerdict.DiskMissing)]
    [InlineData("<interface type='bridge'><source bridge='nobr0'/></interface>", StartVerdict.HostLacks)]
    [InlineData("<serial type='file'><source path='/no/such/log'/></serial>", StartVerdict.Failed)]
    public async Task A_failed_start_is_blamed_on_its_cause(string device, StartVerdict expected)
    {
        var outcome = await _driver.SpawnPausedAsync(await AddAsync(device), Real.Token(4));

        Assert.True(outcome.Verdict == expected, $"{outcome}");
    }

    [Fact]
    public async Task A_start_on_a_full_host_is_not_the_guests_fault()
    {
        var guest = await AddAsync();
        Task OnHost(string script) =>
            Real.RunAsync("nsenter", "-m", "-t", $"{daemons.ProcessOf(Node)}", "sh", "-c", script);
        await OnHost("mount -t tmpfs -o size=4k full /run/libvirt/qemu && fallocate -l 4k /run/libvirt/qemu/x");
        try
        {
            var outcome = await _driver.SpawnPausedAsync(guest, Real.Token(4));

            Assert.True(outcome.Verdict == StartVerdict.HostLacks, $"{outcome}");
        }
        finally
        {
            await OnHost("umount -l /run/libvirt/qemu");
        }
    }

    [Theory]
    [InlineData("<model>Skylake-Server</model>", false)]
    [InlineData("<model>Future-Lake</model>", false)]
    [InlineData("<model>qemu64</model><feature policy='require' name='avx4096'/>", false)]
    [InlineData("<model>qemu64</model>", true)]
    public async Task A_CPU_that_the_host_lacks_or_does_not_know_is_refused(string cpu, bool fits)
    {
        var guest = await AddAsync();
        var bundle = DomainBundle.Decode(guest.Driver!) with { RunningCpu = $"<cpu mode='custom'>{cpu}</cpu>" };
        guest = guest with { Driver = guest.Driver! with { Content = bundle.Encode() } };
        await using var target = new LibvirtHypervisor(_settings with { MigrationUri = _settings.Uri }, Real.Tools, Real.Time);

        var refusals = await ((ILiveMoveCheck)target).CheckLiveMovesAsync([guest]);

        Assert.Equal(fits, refusals.Count == 0);
    }

    private async Task<StartOutcome> StartAsync(VmDefinition guest)
    {
        _driver.Know([GuestTraits.Of(guest)]);
        var spawned = await _driver.SpawnPausedAsync(guest, Real.Token(4));
        Assert.True(spawned.Runs, spawned.Detail);
        return await _driver.ContinueAsync(guest.Id);
    }

    private async Task<VmDefinition> AddAsync(string devices = "")
    {
        await Real.RunAsync("virsh", "-c", _settings.Uri, "define", _folder.Write("xml", $"""
            <domain type='qemu'><name>{Name}</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>
            <os><type machine='pc'>hvm</type></os><devices>{devices}
            <disk type='file'><source file='{_folder["disk"]}'/><target dev='hda'/></disk></devices></domain>
            """));
        var added = (await _driver.HandOverAsync(_uuid, HandOverStep.Hold)).Guest!;
        return new(added.Id, added.Uuid, []) { Driver = added.Driver };
    }
}
