using System.Net;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Client;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests;

public sealed class ClientTests
{
    [Fact]
    public async Task A_client_that_has_the_authority_requests_no_URL_in_the_certificate_of_a_server()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var certificate = new CertificateWithIssuerUrl();

        await certificate.PresentToAsync(async url =>
        {
            using var node = AkkaHaClient.WithToken(url, api.Trust().CustomTrustStore[0], "token");
            await Assert.ThrowsAsync<HttpRequestException>(() => node.GetStatusAsync());
        });

        Assert.False(certificate.WasUrlRequested);
    }

    [Fact]
    public async Task A_Proxmox_guest_needs_a_takeover_and_only_the_caller_accepts_its_data_loss()
    {
        await using var api = await ServedApi.Start();
        using var node = AkkaHaClient.Local(api.Socket);
        var guest = new Guest { Uuid = Devices.Inventory.Proxmox.ProxmoxHost.UuidOf(Core.Model.ResourceId.Vm(100)) };
        var other = new Guest { Disks = [new Disk { Storage = "nfs", Path = "/a" }] };
        var found = new NewResource { Id = "vm:100", Guest = guest, Node = "pve1", TakeOver = true };

        await Assert.ThrowsAsync<AkkaHaException>(() => node.AddResourceAsync(found with { TakeOver = false }));
        await Assert.ThrowsAsync<AkkaHaException>(
            () => node.AddResourceAsync(found with { Guest = other, Replicated = true }));
        await node.AddResourceAsync(found);
        await node.AddResourceAsync(found with { Replicated = true });

        var added = api.Asked.OfType<Submit>().Select(submit => ((AddResource)submit.Command).Definition);
        Assert.Equal([false, true], added.Select(each => each.Driver is { AcceptsDataLoss: true }));
    }

    [Fact]
    public async Task A_program_on_the_host_adds_changes_and_moves_a_guest()
    {
        await using var api = await ServedApi.Start();
        using var node = AkkaHaClient.Local(api.Socket);
        Assert.Equal(77, (await node.AddResourceAsync(new NewResource { Id = "vm:100", Guest = new Guest { Disks = [new Disk { Storage = "nfs", Path = "/a" }] } })).Index);
        var resource = await node.GetResourceAsync("vm:100");
        resource.Guest.MemoryMib = 2048;
        await node.ChangeResourceAsync(resource.Id, resource.Guest, resource.Digest);
        await node.SetStateAsync("vm:100", new StateChange { Requested = RequestedState.Stopped, StopWithinSeconds = 0 });
        await node.MigrateAsync("vm:100", new Move { Target = "pve1" });
        await node.RemoveResourceAsync("vm:100", purge: true);
        await node.SetMaintenanceAsync("pve1", enabled: true);

        var orders = api.Asked.OfType<Submit>().Select(s => s.Command).ToList();
        Assert.Equal(
            [typeof(AddResource), typeof(SetResource), typeof(SetRequested), typeof(MoveResource), typeof(RemoveResource), typeof(SetMaintenance)], orders.Select(o => o.GetType()));
        Assert.Equal((2048, 42L), (((SetResource)orders[1]).Definition.MemoryMib, ((SetResource)orders[1]).Digest));
        Assert.Equal(TimeSpan.Zero, ((SetRequested)orders[2]).StopWithin);
        Assert.True(((RemoveResource)orders[4]).Purge);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_order_that_may_restart_a_guest_carries_the_permission(bool isAllowed)
    {
        await using var api = await ServedApi.Start();
        using var node = AkkaHaClient.Local(api.Socket);
        var resource = await node.GetResourceAsync("vm:100");
        var move = new Move { Target = "pve1", AllowDowntime = isAllowed };
        var group = new Group { Nodes = new Dictionary<string, int> { ["pve1"] = 1 }, AllowDowntime = isAllowed };

        await node.PutMaintenanceAsync("pve1", new(Enabled: true) { AllowDowntime = isAllowed });
        await node.MigrateAsync(resource.Id, move);
        await node.RelocateAsync(resource.Id, move);
        await node.PutGroupAsync("fast", group);
        await node.PutAffinityAsync(
            "pair", new() { Kind = AffinityKind.Apart, Resources = ["vm:100", "vm:101"], AllowDowntime = isAllowed });
        await node.ChangeResourceAsync(resource.Id, resource.Guest with { AllowDowntime = isAllowed }, resource.Digest);

        Assert.Equal(Enumerable.Repeat(isAllowed, 6), api.Asked.OfType<Submit>().Select(order => order.AllowsDowntime));
    }

    [Fact]
    public async Task A_call_to_a_node_without_a_daemon_says_that_none_is_running()
    {
        using var node = AkkaHaClient.Local("/no/such/api.sock");
        var problem = await Assert.ThrowsAsync<HttpRequestException>(() => node.GetStatusAsync());
        Assert.StartsWith("No daemon listens on /no/such/api.sock.", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_remote_client_signs_in_with_a_certificate_or_a_password()
    {
        await using var api = await ServedApi.StartWithNetwork();
        using var authority = X509CertificateLoader.LoadCertificateFromFile(api.File("ca/ca.pem"));
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(api.File("alice.p12"), null);
        using var alice = AkkaHaClient.Remote(new Uri(api.Address), authority, certificate);
        using var viewer = AkkaHaClient.Remote(new Uri(api.Address), authority, "viewer", "secret");
        Assert.Equal("pve1", (await alice.GetStatusAsync()).AnsweredBy);
        Assert.Equal("nfs", Assert.Single((await viewer.GetStoragesAsync()).Storages).Storage);
        var refused = await Assert.ThrowsAsync<AkkaHaException>(() => viewer.ClearAsync("vm:100"));
        Assert.Equal((HttpStatusCode.Forbidden, "viewer@127.0.0.1 has the role viewer; that role is read-only"), (refused.Status, refused.Message));
    }

    [Fact]
    public async Task The_client_parses_the_reply_to_every_query()
    {
        await using var api = await ServedApi.Start();
        using var node = AkkaHaClient.Local(api.Socket);
        Assert.True((await node.GetStatusAsync()).Quorate);
        Assert.Equal("sound", Assert.Single((await node.GetQuorumAsync()).Voters).Replica);
        Assert.Equal("it runs", (await node.ExplainAsync("vm:100")).Standing);
        Assert.Null(Assert.Single((await node.PlanAsync(["pve1"])).Resources).To);
        Assert.Equal([3L], (await node.GetEventsAsync(since: 2)).Select(e => e.Sequence));
        Assert.All(await node.GetHistoryAsync("vm:100"), e => Assert.Equal("vm:100", e.Subject));
        Assert.Equal("bmc1", Assert.Single((await node.AskAsync<FenceTest>(HttpMethod.Post, "v1/fencing/test", new FenceTestOrder())).Results).Device);
        Assert.NotNull((await node.AskAsync<FenceTest>(HttpMethod.Get, "v1/fencing/test", null)).At);
        await foreach (var e in node.FollowEventsAsync(since: 1))
        {
            Assert.Equal(2, e.Sequence);
            break;
        }
    }

    [Fact]
    public void The_client_library_references_only_the_framework() =>
        Assert.All(typeof(AkkaHaClient).Assembly.GetReferencedAssemblies(), used => Assert.StartsWith("System.", used.Name, StringComparison.Ordinal));
}
