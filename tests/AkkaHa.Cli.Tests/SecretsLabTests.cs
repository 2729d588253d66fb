using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests;

/// <summary>What a cluster with certificates keeps secret when nothing else is configured.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
[Requires("qemu-system-x86_64")]
[SupportedOSPlatform("linux")]
public sealed class SecretsLabTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Files_are_private_and_a_migration_is_encrypted()
    {
        await using var lab =
            await RunningLab.Up(_scratch.Folder, "--hypervisor", "qemu", "--power", "controller", "--vms", "1", "--tls");
        var target = (string?)(await lab.Status("pve1"))["resources"]![0]!["node"] == "pve1" ? "pve2" : "pve1";

        var moved = await Akkaha.Run(_scratch.Folder, "migrate", "vm:100", target, "--wait", "--config", lab.Config("pve1"));

        Assert.True(moved.ExitCode == 0, moved.Output + moved.Error);
        using var monitor = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await monitor.ConnectAsync(new UnixDomainSocketEndPoint($"{lab.RunFolder(target)}/vm-100.ops"));
        await monitor.SendAsync("""
            {"execute": "qmp_capabilities"}
            {"execute": "qom-list", "arguments": {"path": "/objects"}}
            {"execute": "query-migrate-parameters"}
            """u8.ToArray());
        using var replies = new StreamReader(new NetworkStream(monitor));
        await replies.ReadLineAsync();
        await replies.ReadLineAsync();
        Assert.Contains("tls-creds-x509", await replies.ReadLineAsync(), StringComparison.Ordinal);
        // An operator's own migration, such as one to a file, must not inherit the certificates.
        Assert.Equal("", (string?)JsonNode.Parse((await replies.ReadLineAsync())!)!["return"]!["tls-creds"]);

        var data = Path.Combine(lab.RunFolder(target), "..", "data");
        string[] databases = ["journal.db", "journal.db-wal", "journal.db-shm", "events.db", "events.db-wal"];
        Assert.All(databases, name => Assert.Equal("600", Mode(Path.Combine(data, name))));
        Assert.Equal(("700", "700"), (Mode(data), Mode(lab.RunFolder(target))));
    }

    private static string Mode(string path) => Convert.ToString((int)File.GetUnixFileMode(path), 8);
}
