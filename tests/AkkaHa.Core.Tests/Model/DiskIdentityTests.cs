using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Model;

public sealed class DiskIdentityTests
{
    [Theory]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://10.0.0.9:10809/vm-100")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://10.0.0.9:010809//vm-100")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd+tcp://10.0.0.9/vm%2D100")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd:10.0.0.9:10809:exportname=vm-100")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://[::ffff:10.0.0.9]/vm-100")]
    [InlineData("nbd://store.lan/vm-100", "nbd://STORE.lan.:10809/vm-100")]
    [InlineData("nbd://store.lan/vm-100", "nbd://store/vm-100")]
    [InlineData("nbd://store.lan/vm-100", "nbd://10.0.0.9/vm-100")]
    [InlineData("nbd://10.0.0.9/vm-100", """json:{"driver":"nbd","host":"10.0.0.9","port":"10809","export":"vm-100"}""")]
    [InlineData("nbd://10.0.0.9/vm-100", """json:{"driver":"raw","file":{"driver":"nbd","server":{"type":"inet","host":"10.0.0.9","port":10809},"export":"vm-100"}}""")]
    [InlineData("nbd://10.0.0.9/vm-100", """json:{"driver":"raw","file.driver":"nbd","file.server.host":"10.0.0.9","file.server.port":"10809","file.export":"vm-100"}""")]
    [InlineData("nbd://10.0.0.9/vm-100", """json:{"driver":"throttle","throttle-group":"slow","file":{"filename":"nbd://10.0.0.9/vm-100"}}""")]
    [InlineData("nbd+unix:///vm-100?socket=/run/nbd", "nbd:unix:/run/./nbd:exportname=vm-100")]
    [InlineData("rbd:rbd/vm-100", "rbd:vm-100")]
    [InlineData("rbd:rbd/vm-100", "rbd:rbd/vm-100:id=admin:conf=/etc/ceph/ceph.conf")]
    [InlineData("rbd:rbd/vm-100", @"rbd:rbd/vm\-100:mon_host=10.0.0.1\:6789\;10.0.0.2")]
    [InlineData("rbd:rbd/vm-100", "/dev/rbd/rbd/vm-100")]
    [InlineData("rbd:ssd/lab/vm-100", "/dev/rbd-pve/6e2a/ssd/lab/vm-100")]
    [InlineData("rbd:ssd/lab/vm-100", """json:{"driver":"rbd","pool":"ssd","namespace":"lab","image":"vm-100"}""")]
    [InlineData(@"rbd:rbd/vm-100:mon_host=[fd00\:\:1]\:6789;[fd00\:\:2]\:6789", @"rbd:rbd/vm-100:mon_host=[fd00\:\:2]")]
    [InlineData(@"rbd:rbd/vm-100:mon_host=fd00\:\:1", @"rbd:rbd/vm-100:mon_host=[v2\:[fd00\:\:1]\:3300/0]")]
    [InlineData(@"rbd:rbd/vm-100:mon_host=10.0.0.1\:6789", @"rbd:rbd/vm-100:mon_host=[v2\:10.0.0.1\:3300/0,v1\:10.0.0.1\:6789/0]")]
    [InlineData("iscsi://10.0.0.9/iqn.2003-01.org.x:san/1", "iscsi://admin%secret@SAN:3260/iqn.2003-01.org.X:san/01")]
    [InlineData("iscsi://10.0.0.9/iqn.2003-01.org.x:san/1", "/dev/disk/by-path/ip-10.0.0.9:3260-iscsi-iqn.2003-01.org.x:san-lun-1")]
    [InlineData("iscsi://10.0.0.9/iqn.2003-01.org.x:san/1", """json:{"driver":"iscsi","transport":"tcp","portal":"10.0.0.9","target":"iqn.2003-01.org.x:san","lun":1}""")]
    [InlineData("gluster://a/gv0/vm/100.raw", "gluster+tcp://b:24007/gv0//vm/100.raw")]
    [InlineData("/dev/vg-a/lv", "/dev/mapper/vg--a-lv")]
    [InlineData("/vm/100.raw", "/vm//./x/../100.raw")]
    [InlineData("/vm/100.raw", "file:/vm/100.raw")]
    [InlineData("/vm/100.raw", """json:{"driver":"qcow2","file":{"driver":"file","filename":"/vm/new.qcow2"},"backing":{"driver":"file","filename":"/vm/100.raw"}}""")]
    public void One_disk_has_many_names(string one, string other)
    {
        Assert.True(Clash(one, other));
        Assert.True(Clash(other, one));
    }

    [Theory]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://10.0.0.9/vm-101")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://10.0.0.8/vm-100")]
    [InlineData("nbd://10.0.0.9/vm-100", "nbd://10.0.0.9:10810/vm-100")]
    [InlineData("nbd://a.lan/vm-100", "nbd://b.lan/vm-100")]
    [InlineData("rbd:rbd/vm-100", "rbd:ssd/vm-100")]
    [InlineData("rbd:ssd/vm-100", "rbd:ssd/lab/vm-100")]
    [InlineData(@"rbd:rbd/vm-100:mon_host=10.0.0.1\:6789", @"rbd:rbd/vm-100:mon_host=10.1.0.1\:6789")]
    [InlineData("iscsi://10.0.0.9/iqn.2003-01.org.x:san/1", "iscsi://10.0.0.9/iqn.2003-01.org.x:san/10")]
    [InlineData("/dev/vg/a", "/dev/mapper/vg-b")]
    [InlineData("/vm/100.raw", "/vm/100.RAW")]
    [InlineData("/vm/100.raw", "vm/100.raw")]
    public void Different_disks_have_different_identities(string one, string other) => Assert.False(Clash(one, other));

    [Fact]
    public void Guests_can_share_read_only_disks()
    {
        Assert.False(Clash(Overlay("a"), Overlay("b")));
        Assert.False(Clash("rbd:rbd/base@clean", "rbd:rbd/base@clean"));
        Assert.False(Clash("rbd:rbd/base@clean", "rbd:rbd/base"));

        static string Overlay(string name) => $$$"""json:{"driver":"qcow2","file":{"driver":"file","filename":"/vm/{{{name}}}"},"backing":{"driver":"file","filename":"/vm/base"}}""";
    }

    [Theory]
    [InlineData("-drive", "file=/vm/1,,2.raw,if=virtio,file.locking=on")]
    [InlineData("-blockdev", """{"driver":"file","node-name":"d","filename":"/vm/1,2.raw"}""")]
    [InlineData("--blockdev", "driver=file,node-name=d,filename=/vm/1,,2.raw")]
    [InlineData("-hdb", "/vm/1,2.raw")]
    [InlineData("-fda", "/vm/1,2.raw")]
    [InlineData("-set", "drive.disk0.file=/vm/1,2.raw")]
    [InlineData("-enable-kvm", "/vm/1,2.raw")]
    [InlineData("/vm/1,2.raw", "-usb")]
    public void A_disk_in_extra_arguments_belongs_to_the_guest(string argument, string value)
    {
        var definition = Decisions.Placement.Cluster.Definition(1) with { Hardware = GuestHardware.None with { ExtraArguments = ["-cpu", "host", argument, value] } };

        Assert.Contains(DiskUse.Of(definition), use => use.Identity.ClashesWith(Identity("/vm/1,2.raw")));
    }

    [Theory]
    [InlineData("-blockdev", "driver=qcow2,node-name=disk0,file=file0")]
    [InlineData("-blockdev", """{"driver":"null-co","node-name":"nothing"}""")]
    [InlineData("-device", "virtio-blk,drive=disk0")]
    [InlineData("-set", "drive.disk0.serial=/vm/1.raw")]
    [InlineData("-kernel", "/vm/linux")]
    public void Arguments_that_name_no_disk_take_none(string argument, string value) =>
        Assert.Single(DiskUse.Of(Decisions.Placement.Cluster.Definition(1) with { Hardware = GuestHardware.None with { ExtraArguments = [argument, value] } }));

    [Fact]
    public void No_command_line_makes_the_search_for_written_disks_fail()
    {
        string[] options = ["-drive", "-blockdev", "--blockdev", "-hda", "-set", "-snapshot", "-", ""];
        string[] pieces =
        [
            "{", "}", "[", "]", ":", ",", ",,", "=", ".", "/", "@", "%", "\\", "\"", "null", "1", "true", "on", "file", "filename", "driver", "server", "read-only", "nbd", "rbd:", "nbd://", "json:",
            "\"file\":", "\"driver\":\"nbd\"", "\"server\":", "\"file.file\":", "\"\\ud800\"", "{\"filename\":", "{\"file\":", "file=", "\"x\"}", "drive.d.",
        ];
#pragma warning disable RS0030, CA5394 // Seeded: the same command lines in every run.
        var random = new Random(1);
        string Value() => string.Concat(random.GetItems(pieces, random.Next(7)));
        var written = Enumerable.Range(0, 20_000).Sum(_ => DiskUse.WrittenBy(["qemu", options[random.Next(options.Length)], Value(), options[random.Next(options.Length)], Value()]).Count());
#pragma warning restore RS0030, CA5394

        Assert.True(written > 0);
        Assert.Empty(DiskUse.WrittenBy(["qemu", "-blockdev", """{"node-name":"\ud800","filename":"\ud800"}"""]));
        Assert.Empty(DiskUse.WrittenBy(["qemu", "-drive", string.Concat(Enumerable.Repeat("a.", 60_000)) + "filename=/x"]));
        Assert.Single(DiskUse.WrittenBy(["qemu", "-drive", string.Concat(Enumerable.Repeat("a.", 2_000)) + "filename=/x"]));
    }

    private static bool Clash(string one, string other) => Identities(one).Any(a => Identities(other).Any(a.ClashesWith));

    private static DiskIdentity Identity(string path) => Assert.Single(Identities(path));

    private static List<DiskIdentity> Identities(string path) => [.. DiskUse.Of(new DiskDefinition("lab", path)).Select(use => use.Identity)];
}
