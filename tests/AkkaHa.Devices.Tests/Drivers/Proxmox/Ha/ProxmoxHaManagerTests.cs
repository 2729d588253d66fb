using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Ha;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox.Ha;

public sealed class ProxmoxHaManagerTests : StandInCluster
{
    [Fact]
    public async Task Groups_are_converted_once_every_node_has_Proxmox_9()
    {
        Directory.CreateDirectory(_folder["a/usr/share/perl5/PVE/HA"]);
        _folder.Write("a/usr/share/perl5/PVE/HA/Rules.pm", "");
        _folder.Write("ha/resources.cfg", "vm: 100\n\tgroup web\n");
        _folder.Write("ha/groups.cfg", "group: web\n\tnodes b\n");
        _folder.Write("perl/PVE/Cluster.pm", $$"""
            package PVE::Cluster;
            sub cfs_update { }
            sub get_node_kv { +{ a => '{"version":"9.0.3"}', b => scalar `cat {{_folder["version"]}}` } }
            1;
            """);
        await File.WriteAllTextAsync(
            _folder["a/usr/bin/perl"], $"#!/bin/sh\nexec /usr/bin/perl -I{_folder["perl"]} \"$@\"\n");
        var manager = Manager();

        _folder.Write("version", """{"version":"8.4.1"}""");
        Assert.False(await manager.ConvertGroupsAsync());
        Assert.True((await manager.ReadAsync())!.HasOldGroups);
        _folder.Write("version", """{"release":"9.1","version":"9.1.1"}""");
        Assert.True(await manager.ConvertGroupsAsync());

        Assert.Equal("ha-group-web", (await manager.ReadAsync())!.Guests[_vm].Group?.Value);
        Assert.False(File.Exists(_folder["ha/groups.cfg"]));
        Assert.False(Directory.Exists(_folder["priv/lock/domain-ha"]));
    }

    [Fact]
    public async Task An_unmounted_file_system_is_a_failure_and_no_removal_of_all_guests()
    {
        var manager = new ProxmoxHaManager(new(new(_folder["unmounted"]), Real.Tools, TimeProvider.System));

        await Assert.ThrowsAnyAsync<IOException>(manager.ReadAsync);
    }

    [Fact]
    public async Task A_file_that_FUSE_has_hidden_for_a_rename_is_no_removal_of_all_guests()
    {
        var manager = Manager();
        _folder.Write("ha/.fuse_hidden0000001200000001", "vm: 100\n");
        _folder.Write("ha/resources.cfg.tmp.4711", "vm: 100\n");

        await Assert.ThrowsAnyAsync<IOException>(manager.ReadAsync);

        File.Move(_folder["ha/resources.cfg.tmp.4711"], _folder["ha/resources.cfg"]);
        Assert.Contains(_vm, (await manager.ReadAsync())!.Guests.Keys);
    }

    [Fact]
    public async Task A_reading_that_joins_two_versions_of_a_file_is_not_followed()
    {
        const string Whole = "node-affinity: home\n\tnodes a\n\tresources vm:100\n";
        var (rules, next) = (_folder["ha/rules.cfg"], _folder["ha/next"]);
        _folder.Write("ha/next", Whole);
        await Real.RunAsync("mkfifo", rules);

        // The pipe gives its one reader a text that the file never had.
        var writer = Real.RunAsync("sh", "-c", $"exec >'{rules}'; mv '{next}' '{rules}'; echo 'node-affinity: home'");
        var texts = new HaFolder(_a.Host).Read();
        await writer;

        Assert.Equal(Whole, texts.Rules);
    }

    private ProxmoxHaManager Manager()
    {
        new HaLocks(_a.Host).PinManager();
        return new(new(_a.Host, Real.Tools, TimeProvider.System));
    }
}
