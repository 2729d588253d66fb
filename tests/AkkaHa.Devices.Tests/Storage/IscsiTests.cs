using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Iscsi;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>Against a real target that demands CHAP and one initiator name.</summary>
[Trait("Tier", "System")]
[Requires("root", "tgtd", "qemu-img", "qemu-system-x86_64")]
public sealed class IscsiTests : IAsyncLifetime, IDisposable
{
    private const string Secret = "twelve,letters";

    private readonly TempFolder _folder = new();
    private readonly IscsiAccess _access;
    private ChildProcess _target = null!;

    public IscsiTests()
    {
        var portal = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(1, 255)}.252:3260";
        _access = new IscsiAccess(portal, "iqn.2026-01.test:vms")
        {
            User = "vm",
            PasswordFile = _folder.Write("chap", $"\uFEFF{Secret}\r\n"),
            InitiatorName = "iqn.2026-01.test:pve1",
        };
    }

    public async Task InitializeAsync()
    {
        CanaryDisk.Create(_folder["lun"]);
        var socket = $"TGT_IPC_SOCKET={_folder["socket"]}";
        _target = ChildProcess.Start(new("env", [socket, "tgtd", "-f", "--iscsi", $"portal={_access.Portal}"]));
        await Real.RunAsync("env", socket, "sh", "-ec", $"""
            until tgtadm -L iscsi -m target -o new -t 1 -T {_access.Target}; do sleep 0.05; done
            tgtadm -L iscsi -m logicalunit -o new -t 1 -l 1 -b {_folder["lun"]}
            tgtadm -L iscsi -m target -o bind -t 1 --initiator-name {_access.InitiatorName}
            tgtadm -L iscsi -m account -o new --user vm --password {Secret}
            tgtadm -L iscsi -m account -o bind -t 1 --user vm
            """);
    }

    public Task DisposeAsync() => _target.Process.KillAndWaitAsync(Real.Patience, Real.Time);

    public void Dispose()
    {
        _target.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_probe_logs_in_and_notices_a_wrong_secret_and_a_silent_target()
    {
        Assert.Null(await ProbeAsync(_access, Real.Patience));
        var wrong = _access with { PasswordFile = _folder.Write("wrong", "wrong") };
        Assert.Contains("Authentication failure", await ProbeAsync(wrong, Real.Patience));

        await Real.FreezeAsync(_target.Process.Id);

        Assert.Contains("did not answer", await ProbeAsync(_access, TimeSpan.FromMilliseconds(300)));
    }

    [Fact]
    public async Task A_guest_writes_to_its_LUN_without_the_secret_in_its_arguments_or_environment()
    {
        var storage = Storage(_access);
        var guest = new VmDefinition(ResourceId.Vm(5601), Guid.NewGuid(), [new(storage.PathOf("1"))]) { MemoryMib = 16 };
        var settings = new QemuSettings(Real.Pve1, _folder["run"]) { Storages = [storage] };
        await using var qemu = new QemuHypervisor(settings, Real.Tools, Real.Time);
        var canary = new ResourceDefinition(guest.Id, guest.Uuid, "", 16, 1, [new DiskDefinition("", _folder["lun"])]);
        try
        {
            var spawned = await qemu.SpawnPausedAsync(guest, Real.Token(1));
            Assert.True(spawned.Runs, spawned.Detail);
            Assert.False(await new CanaryReader(TimeSpan.FromMilliseconds(200), Real.Time).WritesAsync(canary));
            await qemu.ContinueAsync(guest.Id);

            Assert.True(await new CanaryReader(Real.Patience, Real.Time).WritesAsync(canary));
            foreach (var file in (string[])["cmdline", "environ"])
                Assert.DoesNotContain("twelve", await File.ReadAllTextAsync($"/proc/{spawned.Guest!.ProcessId}/{file}"));
        }
        finally
        {
            await qemu.KillAsync(guest.Id);
        }
    }

    private static StorageDefinition Storage(IscsiAccess access) =>
        new("san", StorageType.Iscsi, access.Url, true) { Iscsi = access };

    private static async Task<string?> ProbeAsync(IscsiAccess access, TimeSpan deadline) =>
        (await StorageProbe.For(Storage(access), [], Real.Pve1, Real.Tools, Real.Time).ProbeAsync(deadline)).Error;
}
