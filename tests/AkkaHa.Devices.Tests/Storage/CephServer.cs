using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>One real Ceph cluster for all tests of a class.</summary>
public sealed class CephServer : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly LabCeph _ceph;

    public CephServer() =>
        _ceph = new LabCeph(_folder.Path, $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(1, 255)}.253");

    public string Directory => _folder.Path;

    internal CephAccess Access => _ceph.Access;

    internal StorageDefinition Storage => new("ceph", StorageType.Rbd, "/dev/rbd/vms", true) { Ceph = Access };

    public async Task<string> AdminAsync(string program, params string[] arguments) =>
        (await Real.RunAsync(program, ["--conf", _ceph.AdminConfig, .. arguments])).Output;

    /// <summary>Starts <c>mds.a</c>. Its PID file makes it end with the other daemons.</summary>
    public void StartMetadataServer(string keyring)
    {
        string[] arguments =
        [
            "-f", "--conf", _ceph.AdminConfig, "--id", "a", "--keyring", keyring,
            "--admin-socket", _folder["ceph-mds.a.asok"],
        ];
        var log = ChildStream.AppendTo(_folder["ceph-mds.a.log"]);
        using var child = ChildProcess.Start(new ChildOptions("ceph-mds", arguments) { Output = log, Error = log });
        PidFile.Write(_folder["ceph-mds.a.pid"], child.Process.Id);
    }

    public void SignalOsd(int signal) => Assert.True(PidFile.Open(_folder["ceph-osd.0.pid"])!.Signal(signal));

    public Task InitializeAsync() =>
        LabCeph.Obstacle is null ? _ceph.StartAsync([], Real.Tools, CancellationToken.None) : Task.CompletedTask;

    public Task DisposeAsync() => _ceph.StopAsync(Real.Time);

    public void Dispose() => _folder.Dispose();
}
