using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Host.Rehearsals;

public sealed class WorkspaceTests : IAsyncLifetime, IDisposable
{
    private static readonly NodeName Node = new("pve2");
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly string _root = Directory.CreateTempSubdirectory().FullName;
    private readonly Workspace _workspace;

    public WorkspaceTests() => _workspace = new(Node, new(_root), $"{_root}/own", Real.Tools, Real.Time);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _workspace.Dispose();
        return _workspace.Removed.WaitAsync(Limit);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Other_users_cannot_reach_what_a_tool_writes_there() =>
        Assert.Equal("700", (await Real.RunAsync("stat", "-c", "%a", _workspace.Root)).Output.Trim());

    [Fact]
    public async Task The_undo_waits_for_a_command_in_flight_and_leaves_nothing()
    {
        await _workspace.RequireAsync("mkfifo", [$"{_workspace.Root}/gate"]);
        _workspace.OnUndo($"rm {_root}/created");
        var command = _workspace.RunAsync(
            new("sh", ["-c", $"cat {_workspace.Root}/gate; sleep 1; touch {_root}/created"], Limit));
        await _workspace.RequireAsync("sh", ["-c", $"echo >{_workspace.Root}/gate"]);

        await DisposeAsync();

        Assert.True((await command).Succeeded);
        Assert.Equal([$"{_root}/own"], Directory.GetFileSystemEntries(_root, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_workspace_of_a_hung_daemon_is_cleaned_up()
    {
        using var hung = new Workspace(Node, new(_root), $"{_root}/own", Real.Tools, new ManualTime());

        await hung.Removed.WaitAsync(Limit);

        Assert.False(Directory.Exists(hung.Root));
        Assert.NotNull(hung.ReasonToEnd());
        Assert.Null(_workspace.ReasonToEnd());
    }

    [Fact]
    public async Task Space_and_memory_that_the_host_lacks_are_refused()
    {
        await Assert.ThrowsAsync<IOException>(() => _workspace.ReserveAsync(_workspace.NewFile("scratch"), 1L << 55));
        Assert.Throws<IOException>(() => _workspace.ClaimMemory(1 << 30));
    }

    [Theory]
    [InlineData("ours", true, true)]
    [InlineData("ours", false, false)]
    [InlineData("theirs", true, false)]
    public async Task Only_the_copy_on_a_node_of_the_cluster_reads_an_export(string authority, bool isCopy, bool reads)
    {
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        server.Bind(new UnixDomainSocketEndPoint($"{_root}/nbd"));
        server.Listen();
        _ = server.AcceptAsync().ContinueWith(peer => peer.Result.Send("secret\n"u8), TaskScheduler.Default);
        var port = new DiskTunnel(Tls("ours", "pve1"), _workspace).Serve(IPAddress.Loopback, $"{_root}/nbd");
        var export = new DiskExport("127.0.0.1", port, ImmutableSortedDictionary<string, long>.Empty, false);
        var offered =
            new DiskTunnel(Tls(authority, "pve2"), _workspace).Offer(export, () => isCopy ? Environment.ProcessId : 1);

        using var client = new TcpClient("127.0.0.1", offered);
        using var reader = new StreamReader(client.GetStream());
        var received = await reader.ReadLineAsync().WaitAsync(Limit);

        Assert.Equal(reads, received == "secret");
    }

    [Fact]
    public async Task A_revocation_ends_an_open_export()
    {
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        server.Bind(new UnixDomainSocketEndPoint($"{_root}/nbd"));
        server.Listen();
        var list = new AccessList("pve1", () => [new(["pve2"], "127.0.0.1", 1)], Real.Time);
        var port = new DiskTunnel(Tls("ours", "pve1", list), _workspace).Serve(IPAddress.Loopback, $"{_root}/nbd");
        using var client = new TcpClient("127.0.0.1", port);
        using var reader =
            new StreamReader(await Tls("ours", "pve2").ConnectAsync(client.GetStream(), "127.0.0.1", default));
        using var disk = await server.AcceptAsync().WaitAsync(Limit);
        disk.Send("secret\n"u8);
        Assert.Equal("secret", await reader.ReadLineAsync().WaitAsync(Limit));

        list.Take(list.Book.With([new("pve2", "", Real.Time.GetUtcNow())]));
        list.Sweep();

        var next = reader.ReadLineAsync();
        await Task.WhenAny(next).WaitAsync(Limit);
        Assert.True(next.IsFaulted || await next is null);
    }

    [Theory]
    [Requires("qemu-system-x86_64")]
    [InlineData("pc", "disk.raw", "Passed")]
    [InlineData("pc-i440fx-99.0", "disk.raw", "Failed")]
    [InlineData("pc", "missing.raw", "Failed")]
    public async Task QEMU_builds_the_machine_without_opening_its_disks(string machine, string disk, string verdict)
    {
        await File.WriteAllTextAsync($"{_root}/disk.raw", "no qcow2");
        var guest = new VmDefinition(
            ResourceId.Vm(1), Guid.Empty, [new($"{_root}/{disk}") { Format = DiskFormat.Qcow2 }])
        {
            MemoryMib = 16,
            Machine = machine,
            ExtraArguments = ["-drive", $"file={_root}/disk.raw,format=qcow2"],
        };

        var outcome = await new QemuRehearsal(new(Node, _root), Real.Tools).RunAsync(guest, _workspace);

        Assert.True($"{outcome.Verdict}" == verdict, outcome.Detail);
    }

    private MutualTls Tls(string issuer, string node, AccessList? access = null)
    {
        var authority = new CertificateAuthority($"{_root}/{issuer}", Real.Time);
        if (!authority.Exists)
            authority.Create(issuer, TimeSpan.FromDays(2));
        authority.Issue(node, [], $"{_root}/{node}.p12", null, TimeSpan.FromDays(1));
        return new(new($"{_root}/{node}.p12", null, $"{_root}/ours/ca.pem"), [], _ => { }) { Access = access };
    }
}
