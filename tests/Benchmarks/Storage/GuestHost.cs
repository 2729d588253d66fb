using System.Globalization;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Benchmarks;

/// <summary>
/// The parts of a node that use its storages, for the script <c>nfs</c>: a whole daemon is too slow under emulation.
/// Each line of its input is <c>start|kill STORAGE INDEX</c>, which it repeats with the result.
/// </summary>
internal static class GuestHost
{
    private const string RunDirectory = "/run/akkaha";
    private const int BlockSize = 4096;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private static readonly List<StorageDefinition> _storages =
    [
        new("directory", StorageType.Dir, "/mnt/directory", true),
        new("nfs4", StorageType.Nfs, "/mnt/nfs4", true),
        new("nfs3", StorageType.Nfs, "/mnt/nfs3", true),
        new("nolock", StorageType.Nfs, "/mnt/nolock", true) { ForcesImageLocks = true },
        new("locked", StorageType.Nfs, "/mnt/locked", true) { ForcesImageLocks = true },
    ];

    public static async Task<int> Run(NodeName node)
    {
        var time = TimeProvider.System;
        var settings = new QemuSettings(node, RunDirectory)
        {
            Storages = _storages,
            Timeouts = new() { Spawn = Timeout, Command = Timeout, Death = Timeout },
        };
        var ownership = new DiskOwnership(new Boot(node, new BootId("boot")), _storages, Timeout, time);
        var areas = _storages.ConvertAll(storage => new FileHeartbeatArea(storage, time));
        await using var host = new VmHost(new QemuHypervisor(settings, new ToolRunner(time), time), time, null, ownership);
        host.OpenGate(TimeSpan.FromDays(1));
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [var verb, var name, var index])
        {
            var number = _storages.FindIndex(storage => storage.Name == name);
            var token = new Token(new Epoch(1, new NodeName("crm"), 1), long.Parse(index, CultureInfo.InvariantCulture));
            var disk = new VmDisk($"/mnt/{name}/disk.raw") { Storage = name, Bus = DiskBus.Ide };
            var guest = new VmDefinition(ResourceId.Vm(100 + number), new Guid(100 + number, 0, 0, new byte[8]), [disk]);
            var result = verb == "start"
                ? await Start(host, areas[number], guest with { MemoryMib = 16 }, token)
                : (await host.KillAsync(guest.Id)).IsGone ? "done" : "alive";
            Console.WriteLine($"{verb} {name} {index}: {result}");
        }

        return 0;
    }

    private static async Task<string> Start(VmHost host, FileHeartbeatArea area, VmDefinition guest, Token token)
    {
        if (await area.ReadAsync(Guid.Empty) is null)
            await area.CreateAsync(Guid.Empty, new byte[BlockSize]);
        await area.WriteAsync(Guid.Empty, BlockSize, new byte[BlockSize]);
        var console = $"{RunDirectory}/{guest.GuestName}.serial";
        File.Delete(console);
        if (await host.StartAsync(guest, token) is { Runs: false } failed)
            return $"{failed.Verdict} {failed.Detail}";
        // The canary ends a line after each write.
        while (!(await File.ReadAllTextAsync(console)).Contains('\n', StringComparison.Ordinal))
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        await Pause(guest);
        // A daemon reads images too, which must leave no delegation.
        var hasWritten = CanaryDisk.Read(guest.Disks[0].Path).State?.Writer == Environment.MachineName;
        return hasWritten ? "done" : "its write is not on the disk";
    }

    // A running guest would slow the next start down. A paused one keeps its image open, with any locks.
    private static async Task Pause(VmDefinition guest)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint($"{RunDirectory}/{guest.GuestName}.ops"));
        await socket.SendAsync("""{"execute": "qmp_capabilities"} {"execute": "stop"} """u8.ToArray());
        using var answers = new StreamReader(new NetworkStream(socket));
        while (await answers.ReadLineAsync() is { } line)
        {
            if (line.Contains("STOP", StringComparison.Ordinal))
                return;
        }
    }
}
