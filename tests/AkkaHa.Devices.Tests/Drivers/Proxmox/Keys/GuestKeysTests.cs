using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Keys;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox.Keys;

public sealed class GuestKeysTests
{
    // They name files, sockets and policies of the host whose content AkkaHa does not read.
    private static readonly string[] _unjudged =
    [
        "ct lxc.include", "ct lxc.mount.fstab", "ct lxc.seccomp.notify.cookie", "ct lxc.seccomp.notify.proxy",
        "ct lxc.selinux.context",
    ];

    /// <summary>The drift test compares this list with the schema of the installed Proxmox.</summary>
    private static string[] Schema =>
        File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Assets/proxmox-keys.txt"));

    [Fact]
    public void Each_key_of_the_schema_is_judged_or_harmless() => Assert.Equal(_unjudged, Unlisted(Schema));

    [Theory]
    [InlineData("vm cxl")]
    [InlineData("ct gpu")]
    [InlineData("ct lxc.namespace.share.net")]
    public void A_key_that_is_added_to_the_schema_is_noticed(string key) =>
        Assert.Equal([key], Unlisted([.. Schema, key]).Except(_unjudged));

    [Theory]
    [InlineData("vm:1", "memory: 64\nnet12: virtio\nallow-ksm: 0", "")]
    [InlineData("vm:1", "cxl0: /dev/dax0.0", "cxl0")]
    [InlineData("vm:1", "args: -readconfig /etc/vm.cfg", "args -readconfig")]
    [InlineData("vm:1", "args: -name 'open", "args")]
    [InlineData("ct:1", "lxc.cgroup2.devices.allow: c 188:* rwm\nlxc.apparmor.profile = unconfined", "")]
    [InlineData("ct:1", "lxc.apparmor.profile: mine", "lxc.apparmor.profile mine")]
    [InlineData("ct:1", "lxc.cgroup2.io.max: 8:0 rbps=1\n[old]\nlxc.include: /x", "lxc.cgroup2.io.max")]
    public void What_is_not_understood_is_named(string id, string config, string expected) =>
        Assert.Equal(expected, string.Join(", ", GuestKeys.Unjudged(Config(id, config))));

    [Theory]
    [InlineData("cpu: host\nmachine: q35", "")]
    [InlineData("cpu: Broadwell\nkvm: 0\nmachine: pc-q35-9.2+pve1,viommu=intel", "-machine pc-q35-9.2")]
    [InlineData("cpu: cputype=EPYC,flags=+ibpb;+hv-tlbflush;+nested-virt", "-cpu EPYC,+ibpb,enforce")]
    [InlineData("cpu: custom-old,flags=-pcid", "-cpu Nehalem,+aes,-pcid,enforce")]
    [InlineData("cpu: x86-64-v2-AES", "-cpu qemu64,+pni,+ssse3,+sse4.1,+sse4.2,+popcnt,+cx16,+lahf_lm,+aes,enforce")]
    public void A_trial_has_the_machine_and_the_CPU_that_Proxmox_would_enforce(string config, string expected)
    {
        var view = new ProxmoxView(
            "pve1", true, new Dictionary<string, string>(), new Dictionary<ResourceId, ProxmoxConfig>(),
            ProxmoxFile.Storages([]), [], [])
        {
            CpuModels = ProxmoxFile.Sections(["cpu-model: old", "\tflags +aes", "\treported-model Nehalem"]),
        };

        Assert.Equal(expected, string.Join(' ', MachineFit.TrialOptions(Config("vm:1", config), view)));
    }

    private static ProxmoxConfig Config(string id, string text) =>
        new(ResourceId.Parse(id), "pve1", 1, ProxmoxFile.Guest(text.Split('\n')));

    private static IEnumerable<string> Unlisted(string[] schema) =>
        from line in schema
        where !GuestKeys.IsKnown(line[..2] == "vm" ? ResourceKind.Vm : ResourceKind.Ct, line[3..])
        select line;
}
