using AkkaHa.Client;

namespace AkkaHa.Cli.Tests;

/// <summary>The API of real nodes.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
public sealed class ApiLabTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task All_nodes_serve_the_same_state_and_one_without_quorum_marks_it_as_stale()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--vms", "1");
        using var first = Node(lab, "pve1");
        using var second = Node(lab, "pve2");
        // A majority runs the guest, and the third daemon may not listen yet.
        foreach (var node in new[] { "pve1", "pve2", "pve3" })
            await lab.Until(node, status => (string?)status["resources"]![0]!["actual"] == "started", "the guest to run");
        // A node starts its API after it has begun to answer the command line.
        foreach (var api in new[] { first, second })
            await TlsLab.Until("the API", async () => await TlsLab.StatusCode(api) == 200);

        var resource = await first.GetResourceAsync("vm:100");
        resource.Guest.Name = "näme <\"'> of a guest";
        await first.ChangeResourceAsync(resource.Id, resource.Guest, resource.Digest);
        Assert.Equal(resource.Guest.Name, (await second.GetResourceAsync("vm:100")).Guest.Name);
        var late = await Assert.ThrowsAsync<AkkaHaException>(() => second.ChangeResourceAsync(resource.Id, resource.Guest, resource.Digest));
        Assert.Contains("it was changed in the meantime", late.Message, StringComparison.Ordinal);

        foreach (var node in new[] { "pve1", "pve3" })
        {
            using var daemon = System.Diagnostics.Process.GetProcessById(lab.DaemonPid(node));
            daemon.Kill();
        }

        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(120));
        // Local guests die with the node's lease, and the node cannot see the others, so it reports neither as running.
        ResourceStatus guest;
        while ((await second.GetStatusAsync(patience.Token)) is not { Stale: true, Quorate: false, Resources: [var only] } || (guest = only) is { Node: "pve2", Actual: not "unknown" })
        {
        }

        Assert.Contains(
            guest.Node == "pve2" ? "no longer running on pve2" : "last state known to pve2",
            guest.Reason, StringComparison.Ordinal);
        await Assert.ThrowsAsync<AkkaHaException>(() => second.SetStateAsync("vm:100", new StateChange { Requested = RequestedState.Stopped }, patience.Token));
    }

    private static AkkaHaClient Node(RunningLab lab, string node) => AkkaHaClient.Local(Path.Combine(lab.Folder, "machines", node, "api.sock"));
}
