using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "Quick")]
public sealed class DiskBindingsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<StorageDefinition> _storages = [];
    private readonly ListedLvm _lvm = new();

    public DiskBindingsTests()
    {
        _storages.Add(new("vms", StorageType.Dir, Directory.CreateDirectory(_folder["vms"]).FullName, true));
        _storages.Add(new("san", StorageType.Lvm, "/dev/my-vg", true));
        File.WriteAllText(_folder["vms/disk"], "");
        File.WriteAllText(_folder["local"], "");
        File.CreateSymbolicLink(_folder["vms/out"], _folder["local"]);
        Directory.CreateSymbolicLink(_folder["in"], _folder["vms"]);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("vms/disk", "", null)]
    [InlineData("in/disk", "", null)]
    [InlineData("local", "readonly=on", null)]
    [InlineData("local", "snapshot=on", null)]
    [InlineData("local", "", "is not on a shared storage")]
    [InlineData("vms/../local", "", "local")]
    [InlineData("vms/out", "", "leads out of storage vms")]
    public async Task A_written_file_binds_its_guest_unless_it_lies_on_a_shared_storage(
        string name, string options, string? reason) =>
        AssertBinding(reason, await BindingAsync(Guest(new("vms", _folder[name]) { Options = options })));

    [Fact]
    public async Task Without_a_storage_every_file_is_local_and_the_remedy_keeps_the_name_of_its_storage()
    {
        _storages.Clear();

        AssertBinding("add akkaha.storage.vms", await BindingAsync(Guest(new("vms", _folder["vms/disk"]))));
        AssertBinding("is not on a shared storage", await BindingAsync(Guest(new("vms", "relative.raw"))));
        AssertBinding(null, await BindingAsync(Guest(new("vms", "nbd://store/disk"))));
    }

    [Fact]
    public async Task Firmware_variables_and_drives_in_extra_arguments_count()
    {
        var guest = Guest(new("vms", _folder["vms/disk"]));
        var firmware = new FirmwareDefinition("/code.fd", new("vms", _folder["local"]));
        GuestHardware[] local =
        [
            GuestHardware.None with { Firmware = firmware },
            GuestHardware.None with { ExtraArguments = ["-drive", $"file={_folder["local"]},format=raw"] },
        ];

        foreach (var hardware in local)
            AssertBinding(_folder["local"], await BindingAsync(guest with { Hardware = hardware }));
    }

    [Fact]
    public void A_share_that_is_not_configured_is_named_in_the_remedy_and_may_be_nested_in_a_storage()
    {
        Mount[] mounts =
            [new("7", _folder["nas"], "nfs4", "nas:/vm", "/"), new("8", _folder["vms/n"], "nfs", "other:/vm", "/")];
        var bindings = new DiskBindings(_storages, mounts, []);

        AssertBinding($"path = \"{_folder["nas"]}\"", bindings.Of(new("nas", _folder["nas/disk"])));
        AssertBinding(null, bindings.Of(new("vms", _folder["vms/n/disk"])));
    }

    [Theory]
    [InlineData("/dev/my-vg/plain-1", null)]
    [InlineData("/dev/my-vg/thin", "of type thin")]
    [InlineData("/dev/mapper/my--vg-thin", "of type thin")]
    [InlineData("/dev/my-vg/raid", "of type raid1")]
    [InlineData("/dev/my-vg/cached", "of type cache")]
    [InlineData("/dev/my-vg/snap", "of type snapshot,")]
    [InlineData("/dev/my-vg/origin", "of type snapshot origin")]
    public async Task Only_a_plain_volume_or_a_lock_manager_lets_two_hosts_share_a_group(string path, string? reason)
    {
        AssertBinding(reason, await BindingAsync(Guest(new("san", path))));

        _lvm.LockType = "sanlock";
        AssertBinding(null, await BindingAsync(Guest(new("san", path))));
    }

    [Fact]
    public async Task A_device_outside_the_storages_is_local() =>
        AssertBinding("is not on a shared storage", await BindingAsync(Guest(new("san", "/dev/pve/thin"))));

    [Fact]
    public async Task A_failure_of_LVM_lifts_no_binding()
    {
        _lvm.Fails = true;
        var bound = GuestData.Unknown with { Disks = GuestDisks.None with { BoundBecause = "It is thin." } };

        Assert.Equal("It is thin.", await BindingAsync(Guest(new("san", "/dev/my-vg/thin")), bound));
    }

    [Fact]
    public async Task The_inspection_of_a_new_guest_finds_them_even_if_the_file_is_only_on_another_host()
    {
        var sight = new DiskSight(Real.Patience, Real.Time) { Shared = (_storages, new(_storages, _lvm, Real.Time)) };
        string[] bound = ["/dev/my-vg/thin", _folder["elsewhere"]];
        var all = bound.Append(_folder["vms/to-be-created"]).Append("/dev/my-vg/plain-1");

        var found = await sight.LookAsync([.. all.SelectMany(path => DiskUse.Of(new DiskDefinition("vms", path)))]);

        Assert.Equal(bound.Order(StringComparer.Ordinal), found.Bindings.Keys.Order(StringComparer.Ordinal));
    }

    private static void AssertBinding(string? expected, string? found)
    {
        if (expected is null)
            Assert.Null(found);
        else
            Assert.Contains(expected, found, StringComparison.Ordinal);
    }

    private static ResourceDefinition Guest(DiskDefinition disk) =>
        new(ResourceId.Vm(1), Guid.Empty, "", 16, 1, [disk]);

    private async Task<string?> BindingAsync(ResourceDefinition guest, GuestData? data = null)
    {
        var record = new ResourceRecord(guest, RequestedState.Started, ActualState.Started)
        {
            Data = data ?? GuestData.Unknown,
        };
        var fingerprinter = new DiskFingerprinter(_storages, null, _folder.Path, _lvm, Real.Time);
        return (await fingerprinter.ReadAsync([record]))[guest.Id]!.BoundBecause;
    }

    /// <summary>What <c>lvs</c> 2.03.16 has listed on a host without the device mapper.</summary>
    private sealed class ListedLvm : IToolRunner
    {
        private const string Volumes = """
              cached|cache|Cwi-XXC---
              origin|linear|owi-XXs---
              plain-1|linear|-wi-XX----
              pool|thin-pool|twi-XXtz--
              raid|raid1|rwi-XXr-X-
              snap|linear|swi-XXs---
              thin|thin|Vwi-XXtz--
            """;

        public string LockType { get; set; } = "";

        public bool Fails { get; set; }

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            var output = command.Program == "lvs" ? Volumes : $"  my-vg|3|{LockType}|/dev/no-such-disk";
            return Task.FromResult(new ToolResult(new(Fails ? 5 : 0, null), false, Fails ? "" : output, "", default));
        }
    }
}
