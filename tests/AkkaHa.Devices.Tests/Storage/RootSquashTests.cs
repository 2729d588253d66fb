using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>Root without its file capabilities is denied like root on an export with <c>root_squash</c>.</summary>
[Requires("root", "setpriv")]
public sealed class RootSquashTests : IDisposable
{
    public const string Command = "use-share";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("755")]
    [InlineData("700")]
    public async Task A_share_that_denies_root_is_probed_and_keeps_records_as_its_owner(string mode)
    {
        _folder.Write("disk", "createType=\"x\"\nparentFileNameHint=\"base\"\n");
        await Real.RunAsync("chown", "-R", "4711:4712", _folder.Path);
        await Real.RunAsync("chmod", mode, _folder.Path);

        string[] squash = ["--bounding-set=-dac_override,-dac_read_search,-fowner", "--inh-caps=-all"];
        await Real.RunAsync("setpriv", [.. squash, .. Program.Command(Command), _folder.Path]);

        string[] files = ["probe-pve1", "vm-100.owner", $"disk-{FileNumbers.Of(_folder["disk"])!.Value.Inode}.owner"];
        Assert.All(files, file => Assert.Equal((4711u, 4712u), FileNumbers.OwnerOf(_folder[$".akkaha/{file}"])));
    }

    /// <summary>Runs in the process without the capabilities.</summary>
    internal static async Task<int> UseShareAsync(string share)
    {
        var disk = Path.Combine(share, "disk");
        var storage = new StorageDefinition("nfs", StorageType.Dir, share, true);
        var guest = new VmDefinition(ResourceId.Vm(100), Guid.Empty, [new VmDisk(disk) { Storage = "nfs" }]);
        var records = new DiskOwnership(new Boot(Real.Pve1, new BootId("boot-1")), [storage], Real.Patience, Real.Time);
        var probe = new StorageProbe(storage, Real.Pve1, Real.Tools, Real.Time);
        for (var round = 1; round <= 2; round++)
        {
            Assert.Null((await probe.ProbeAsync(Real.Patience)).Error);
            Assert.Null(await records.TakeAsync(guest, Real.Token(round), arrives: false));
        }

        Assert.Equal("base", ImageFiles.Of(disk).Backing);
        Assert.True(LibC.Open(disk, LibC.OReadOnly, 0) < 0, "The thread must be root again, and denied.");
        return 0;
    }
}
