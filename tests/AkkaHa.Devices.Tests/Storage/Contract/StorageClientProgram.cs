using System.Diagnostics;
using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Fingerprints;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.Iscsi;
using AkkaHa.Devices.Storage.Marks;
using AkkaHa.Devices.Storage.Nfs;

namespace AkkaHa.Devices.Tests.Storage.Contract;

/// <summary>The storage code of one node, on a host of the lab. It answers each input line with one line.</summary>
internal sealed class StorageClientProgram
{
    public const string Command = "storage-client";
    public const string AnswerMark = "answer: ";

    private const string Share = "/mnt/vm";
    private const string EmptyLun = "/dev/sdd";
    private const int Block = HeartbeatFormat.BlockSize;

    private static readonly Guid Cluster = new("5a1f0c9e-0000-4000-8000-000000000001");

    private readonly int _number;
    private readonly NodeName _node;
    private readonly List<StorageDefinition> _storages;
    private readonly DiskOwnership _ownership;
    private readonly IHeartbeatArea _heartbeat;
    private readonly List<Process> _writers = [];

    private StorageClientProgram(string kind, string lab, int number)
    {
        (_number, _node, _storages) = (number, new NodeName($"pve{number}"), Storages(kind, lab));
        _ownership = new DiskOwnership(new Boot(_node, new BootId("boot-1")), _storages, Real.Patience, Real.Time)
        {
            StaleLocks = new StaleRbdLocks(_storages, Real.Patience, Real.Time, Console.WriteLine),
        };
        _heartbeat = HeartbeatLocation.Open(
            kind == "lun" ? HeartbeatLocation.OfDisk(EmptyLun) : HeartbeatLocation.Of(Records), Real.Time);
    }

    private StorageDefinition Disks => _storages[0];

    private StorageDefinition Records => _storages[^1];

    public static async Task<int> RunAsync(string kind, string lab, int number)
    {
        var client = new StorageClientProgram(kind, lab, number);
        if (kind == "lun" && number == 1)
            await HeartbeatFormatter.FormatAsync(EmptyLun, Real.Time);
        // Console.In would configure the terminal of a user-mode kernel.
        using var input = new StreamReader(Console.OpenStandardInput());
        Console.WriteLine($"\n{AnswerMark}ready");
        while (await input.ReadLineAsync() is { } line)
        {
            string answer;
            try
            {
                answer = await client.AnswerAsync(line.Split(' '));
            }
            catch (Exception e) when (e is not ArgumentOutOfRangeException)
            {
                answer = e.Message;
            }

            Console.WriteLine($"\n{AnswerMark}{answer.ReplaceLineEndings(" ")}");
        }

        return 0;
    }

    private static List<StorageDefinition> Storages(string kind, string lab) => kind switch
    {
        "dir" => [new("vms", StorageType.Dir, Share, true)],
        "nfs3" or "nfs4" or "nfs4-ipv6" or "ganesha" => [new("vms", StorageType.Nfs, Share, true)],
        "gluster" or "gluster-virt" => [new("vms", StorageType.Glusterfs, Share, true)],
        "cephfs" or "cephfs-kernel" =>
        [
            new("vms", StorageType.Cephfs, Share, true)
            {
                CephfsLogin = Storages("rbd", lab)[0].Ceph! with { Pool = "" },
            },
        ],
        "cifs" => [new("vms", StorageType.Cifs, Share, true)],
        "rbd" or "rbd-kernel" =>
        [
            new("vms", StorageType.Rbd, "/dev/rbd/vms", true)
            {
                Ceph = new CephAccess("vms") { User = "vm", ConfigFile = $"{lab}/ceph.conf" },
            },
        ],
        "iscsi" =>
        [
            new("san", StorageType.Iscsi, "", true)
            {
                Iscsi = new IscsiAccess("10.91.0.100:3260", "iqn.2026-01.test:vms"),
                RecordsIn = "vms",
            },
            .. Storages("dir", lab),
        ],
        "lvm" or "lun" =>
            [new("san", StorageType.Lvm, "/dev/vg", true) { RecordsIn = "vms" }, .. Storages("nfs4", lab)],
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    private async Task<string> AnswerAsync(string[] words) => words switch
    {
        ["probe"] => await ProbeAsync(),
        ["create", var vm] => await CreateAsync(DiskOf(vm)),
        ["take", var vm, var index] =>
            await _ownership.TakeAsync(Guest(vm), Real.Token(int.Parse(index)), arrives: false) is { } refusal
                ? $"{refusal.Verdict}: {refusal.Detail}"
                : "ok",
        ["owner", var vm] =>
            await new OwnershipFile(Records, Real.Patience, Real.Time).ReadAsync(Guest(vm).Id) is { } record
                ? $"{record.Owner.Node} {record.Token.Index}"
                : "nobody",
        ["count", var name, var times] => await CountAsync(name, int.Parse(times)),
        ["beat", var value] => await BeatAsync(byte.Parse(value)),
        ["beats"] => string.Join(' ', (await _heartbeat.ReadAsync(Cluster))!.Chunk(Block).Select(slot => slot[^1])),
        ["mark", var count] => await MarksAsync(int.Parse(count)),
        ["marks"] => await MarksAsync(count: null),
        ["fingerprints", var vm] => await FingerprintsAsync(vm),
        ["write", var vm] => await WriteAsync(Guest(vm)),
        ["lock", var vm] => await WriteAsync(Guest(vm), alwaysLocks: true),
        ["locking", var kind] => Locking(Guest("101") with { IsCanary = kind == "canary" }, kind == "fenced"),
        ["nfs-client"] => JsonSerializer.Serialize(new NfsLocks(_storages, Real.Time).OwnClients.Single()),
        ["release", var seconds, .. var client] => await ReleaseAsync(string.Join(' ', client), int.Parse(seconds)),
        ["ceph-clients"] => string.Join(' ', (await Ceph.ScanAsync()).Select(client => client.Name)),
        ["blocklist", .. var clients] => await BlocklistAsync(clients),
        ["shell", .. var script] =>
            await Real.Tools.RunAsync(new("sh", ["-c", string.Join(' ', script)], Real.Patience))
            is { Succeeded: false } failed ? failed.LastWords : "ok",
        _ => throw new ArgumentOutOfRangeException(nameof(words)),
    };

    private async Task<string> ProbeAsync()
    {
        // A new probe, as after a start of the daemon, also checks the records.
        var result = await StorageProbe.For(Disks, _storages, _node, Real.Tools, Real.Time).ProbeAsync(Real.Patience);
        return result.Error ?? result.RecordProblem ?? "ok";
    }

    private CephHost Ceph => new(_storages, new CephScanner(), Real.Time);

    private async Task<string> BlocklistAsync(string[] clients)
    {
        var identities = clients.Select(client => new CephIdentity("vms", CephRole.Client, client));
        await Ceph.ReleaseAsync([.. identities], HostClock.BootTime() + Real.Patience);
        return "ok";
    }

    private async Task<string> ReleaseAsync(string client, int seconds)
    {
        var deadline = HostClock.BootTime() + TimeSpan.FromSeconds(seconds);
        await new NfsLocks(_storages, Real.Time).ReleaseAsync(JsonSerializer.Deserialize<NfsClient>(client)!, deadline);
        return "ok";
    }

    /// <summary>The lock option that the qemu driver gives a guest on a node that also has a locking driver.</summary>
    private string Locking(VmDefinition guest, bool isPowerRead)
    {
        var storages = _storages.ConvertAll(storage => storage with { IsNodePowerRead = isPowerRead });
        var settings = new QemuSettings(_node, "/run") { Storages = storages, LocksCanaries = true };
        return new QemuProgram(settings, Real.Tools).Command(guest, new GuestFiles("/run", guest.GuestName)).Arguments
            .SelectMany(argument => argument.Split(',')).Single(option => option.Contains("locking", StringComparison.Ordinal));
    }

    private VmDisk DiskOf(string vm) => new(Disks.PathOf(Disks.Iscsi is null ? $"{vm}.raw" : $"{int.Parse(vm) - 99}"))
    {
        Storage = Disks.Name,
    };

    private VmDefinition Guest(string vm) => new(ResourceId.Vm(int.Parse(vm)), Guid.Empty, [DiskOf(vm)]);

    private async Task<string> CreateAsync(VmDisk disk)
    {
        if (RbdPath.Resolve(disk.Path, disk.Storage, _storages) is { } image)
            CanaryDisk.CreateNew(image);
        else if (Disks.HasFiles)
            await Real.RunAsync("sh", "-ec", $"qemu-img create -f qcow2 /run/new 1M; cp /run/new {disk.Path}");
        return "ok";
    }

    /// <summary>Increments a record, and lists the values that it has written.</summary>
    private async Task<string> CountAsync(string name, int times)
    {
        var (store, written) = (IRecordStore.Of(Records), new List<int>());
        while (written.Count < times)
        {
            var value = 0;
            if (store.TryUpdate(name, text => $"{value = int.Parse(text ?? "0") + 1}\n"))
                written.Add(value);
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Shared.Next(40)), Real.Time);
        }

        return string.Join(' ', written);
    }

    private async Task<string> MarksAsync(int? count)
    {
        var access = new MarkAccess(
            Cluster, _node, [new("pve1"), new("pve2")], count is { } next ? _ => [new(new(_node, 1), next)] : null);
        var reading = await new MarkStore("/run/marks", Real.Time).AccessAsync(Records, access);
        return string.Join(' ', reading.Found.Select(mark => mark.Count)) + reading.Error;
    }

    private async Task<string> FingerprintsAsync(string vm)
    {
        var guest = new ResourceDefinition(Guest(vm).Id, Guid.Empty, vm, 16, 1, [new(Disks.Name, DiskOf(vm).Path)]);
        var found = await new DiskFingerprinter(_storages, null, "/run", Real.Tools, Real.Time)
            .ReadAsync([new ResourceRecord(guest, RequestedState.Started, ActualState.Started)]);
        return string.Join(' ', found[guest.Id]!.All.Select(disk => $"{disk.Kind} {disk.Value}").Append("."));
    }

    private async Task<string> BeatAsync(byte value)
    {
        if (await _heartbeat.ReadAsync(Cluster) is null)
            await _heartbeat.CreateAsync(Cluster, new byte[Block]);
        await _heartbeat.WriteAsync(Cluster, _number * Block, [.. Enumerable.Repeat(value, Block)]);
        return "ok";
    }

    /// <summary>Writes to a guest's disk with QEMU's block layer and its locks, and keeps the disk open.</summary>
    private async Task<string> WriteAsync(VmDefinition guest, bool alwaysLocks = false)
    {
        if (await new SharedVolumes(_storages, Real.Tools).ActivateAsync(guest) is { } problem)
            return problem;
        var disk = guest.Disks[0];
        var locking = alwaysLocks || ImageLocks.AreUsed(disk.Path, _storages) ? "on" : "off";
        // qemu-io would share a raw file with other writers, which a guest does not.
        string[] image = Disks.HasFiles
            ? ["--image-opts", $"driver=qcow2,file.filename={disk.Path},file.locking={locking}"]
            : ["-f", "raw", RbdPath.WithLogin(disk.Path, disk.Storage, _storages)];
        var writer = Process.Start(new ProcessStartInfo("qemu-io", ["--nocache", .. image])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _writers.Add(writer);
        try
        {
            await writer.StandardInput.WriteLineAsync("write 4k 4k");
        }
        catch (IOException)
        {
            // It could not open the disk and has exited already. Its error output says why.
        }

        var answer = await writer.StandardOutput.ReadLineAsync() ?? await writer.StandardError.ReadToEndAsync();
        return answer.Contains("wrote 4096/4096", StringComparison.Ordinal) ? "ok" : answer;
    }
}
