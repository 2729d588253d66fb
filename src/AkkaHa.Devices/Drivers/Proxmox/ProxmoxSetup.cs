using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Reads nodes, links and storages from Proxmox, takes over its watchdog, and checks all its nodes.</summary>
internal sealed class ProxmoxSetup(ProxmoxHost proxmox) : DriverSetup, IClusterPlatform
{
    // The lock of a node that has died expires after 120 s.
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(130);
    private static readonly TimeSpan LockPause = TimeSpan.FromSeconds(1);

    public override bool IsOffered => true;

    public override bool IsPresent => proxmox.IsPresent;

    public override string ClusterSettings =>
        "  # Mail to root feeds Proxmox's notification system.\n  alerts.mail = root\n";

    public string Title => "Proxmox";

    public string OwnNodeName => ProxmoxView.Read(proxmox).Self;

    public TimeSpan HandOverDelay => CorosyncTiming.Parse(ProxmoxHost.Lines(CorosyncFile)).Delay;

    public ShutdownPolicy ShutdownPolicy
    {
        get
        {
            var ha = ProxmoxFile.Guest(ProxmoxHost.Lines(proxmox.Etc + "/datacenter.cfg")).GetValueOrDefault("ha", "");
            var word = ProxmoxValue.Parse(ha).Option("shutdown_policy");
            return Enum.TryParse<ShutdownPolicy>(word, ignoreCase: true, out var policy)
                ? policy
                : ShutdownPolicy.Conditional;
        }
    }

    public IReadOnlyList<string> TakeOverCommand => new HaLocks(proxmox).IsPinned ? [] : ["proxmox", "switch-over"];

    public bool HasOwnHaGuests => File.Exists(proxmox.Etc + "/.members")
        && ProxmoxView.Read(proxmox) is var view && view.Guests.Keys.Any(view.HasOtherManager);

    private string CorosyncFile => proxmox.Etc + "/corosync.conf";

    public override async Task PrepareAsync(SetupHost host, CancellationToken stop)
    {
        await OpenFirewallAsync(host).ConfigureAwait(false);
        var steps = new ToolSteps(host.Tools, _ => { });
        try
        {
            await steps.Run("systemctl", "enable", "--now", "--no-block", "akkaha-proxmox").ConfigureAwait(false);
            var (watchdog, view) = (new ProxmoxWatchdog(proxmox, host.File, steps.Run), ProxmoxView.Read(proxmox));
            // A node that joins the cluster later arrives with these running.
            if (view.HasGoneIn)
                await steps.Run(["systemctl", "mask", "--now", .. HaExclusion.Units]).ConfigureAwait(false);
            host.Print(await watchdog.Take(host.Watchdog, host.ProvesWithSoftdog, view).ConfigureAwait(false));
        }
        catch (InvalidOperationException e)
        {
            host.Print($"!!  {e.Message} Fix that, then run: akkaha proxmox watchdog");
        }
    }

    public override async Task UninstallAsync(DriverNode node, string file, IToolRunner tools)
    {
        var steps = new ToolSteps(tools, _ => { });
        await new ProxmoxWatchdog(proxmox, file, steps.Run).HandBack().ConfigureAwait(false);
        await new NodeGuard(proxmox, node.GuardFiles, "", tools).RemoveAsync(CancellationToken.None)
            .ConfigureAwait(false);
        await steps.Run("systemctl", "disable", "--now", "--no-block", "akkaha-proxmox").ConfigureAwait(false);
        await new GuardMarks(proxmox).RemoveAsync().ConfigureAwait(false);
    }

    public override async Task<IEnumerable<Finding>> CheckPlatformAsync(SetupHost host, IClusterQueries cluster)
    {
        if (!IsPresent)
            return [];
        ProxmoxView view;
        try
        {
            view = ProxmoxView.Read(proxmox);
        }
        catch (IOException e)
        {
            return [new(true, e.Message)];
        }

        var firewall = new ProxmoxFirewall(proxmox, host.Tools).CheckAsync(host.Nodes);
        var hook = ProxmoxDriverType.Hook(host.Node, host.Time);
        List<Finding> findings = [await hook.StatusAsync().ConfigureAwait(false), view.Corosync.Check()];
        findings.AddRange(await new HaExclusion(proxmox, view, host.Tools).CheckAsync().ConfigureAwait(false));
        HashSet<ResourceId> known = [];
        try
        {
            var guests = (await cluster.GuestsAsync().ConfigureAwait(false))
                .FindAll(guest => guest.Driver?.Name == DriverDefinition.Proxmox);
            known.UnionWith(guests.Select(guest => guest.Id));
            findings.AddRange((await cluster.ReadinessAsync(guests).ConfigureAwait(false)).DefaultIfEmpty(
                new(false, "Every node has the bridges, storages and hookscripts of every Proxmox guest.")));
        }
        catch (ClusterQueryException e)
        {
            findings.Add(new(false, $"The guests were not checked: {e.Message}") { IsOpen = true });
        }

        var problems = ProxmoxProblems.Of(host.Node.Name, proxmox, view, known).Select(p => new Finding(true, p.Text));
        return [.. findings, .. problems, await firewall.ConfigureAwait(false)];
    }

    public async Task<string> CreateCanaryAsync(SetupHost host, ResourceId id, string storage, NodeName? node)
    {
        var steps = new ToolSteps(host.Tools, host.Print);
        var (vmid, image) = (ProxmoxHost.Vmid(id), Path.GetTempFileName());
        var writer = Path.Combine(host.Node.RunDirectory, ProxmoxHypervisor.NodeNameFile);
        try
        {
            CanaryDisk.Create(image);
            await steps.Run(
                "qm", "create", vmid, "--name", "canary", "--memory", "32", "--vga", "none", "--boot", "order=ide0",
                "--kvm", host.Node.Options<QemuDriverOptions>().Accelerator == "kvm" && HostFacts.HasKvm ? "1" : "0",
                "--ide0", $"{storage}:0,import-from={image},format=raw",
                "--args", $"-boot menu=off -fw_cfg name=opt/i,file={writer}").ConfigureAwait(false);
        }
        finally
        {
            File.Delete(image);
        }

        if (ReplicatedStorages().Contains(storage))
            await ReplicateAsync(host, steps, vmid, storage).ConfigureAwait(false);
        if (node is { } target && target != host.Node.Name)
            await steps.Run("qm", "migrate", vmid, target.Value).ConfigureAwait(false);
        return $"qm destroy {vmid} --purge";
    }

    public async Task<T> ChangeVolumeGroupAsync<T>(string group, Func<Task<T>> change, TimeProvider time)
    {
        var (began, taken) = (time.GetTimestamp(), new List<ClusterLock>());
        try
        {
            Directory.CreateDirectory(proxmox.Etc + "/priv/lock");
            foreach (var storage in ProxmoxView.Read(proxmox).Storages.Values.Where(s => s.Property("vgname") == group))
            {
                var next = new ClusterLock(proxmox, $"storage-{storage.Name}");
                while (!next.TryTake())
                {
                    if (time.GetElapsedTime(began) >= LockTimeout)
                        throw new IOException($"Proxmox keeps the storage {storage.Name} locked. Try again later.");
                    await Task.Delay(LockPause, time).ConfigureAwait(false);
                }

                taken.Add(next);
            }

            return await change().ConfigureAwait(false);
        }
        finally
        {
            taken.ForEach(each => each.Release());
        }
    }

    public async Task OpenFirewallAsync(SetupHost host)
    {
        if (await new ProxmoxFirewall(proxmox, host.Tools).OpenAsync(host.Nodes).ConfigureAwait(false) is { } failure)
            host.Print($"!!  Proxmox's firewall has no rules for AkkaHa: {failure}");
    }

    // Only the section quorum.device.net has this key.
    public string? QuorumDevice(Func<string, string[]> readLines) => readLines(CorosyncFile)
        .Select(line => line.Split('#')[0].Split(':', 2, StringSplitOptions.TrimEntries))
        .FirstOrDefault(pair => pair is ["host", { Length: > 0 }])?[1];

    public IEnumerable<int> GuestNumbers() => ProxmoxView.Read(proxmox).Guests.Keys.Select(id => id.Number);

    public IReadOnlyList<string> ReplicatedStorages() =>
    [
        .. from storage in ProxmoxFile.Storages(ProxmoxHost.Lines(proxmox.Etc + "/storage.cfg")).Values
           where storage is { Type: "zfspool", HoldsDisks: true }
               && ProxmoxFile.List(storage.Property("nodes") ?? "").Length != 1
           select storage.Name,
    ];

    public Dictionary<NodeName, List<string>> Links(Func<string, string[]> readLines)
    {
        var (self, file) = (OwnNodeName, CorosyncFile);
        if (!File.Exists(file))
            throw new InvalidOperationException(
                $"{self} is in no Proxmox cluster. Create one first: pvecm create NAME");
        Dictionary<NodeName, List<string>> nodes = [];
        SortedDictionary<string, string> keys = new(StringComparer.Ordinal);
        foreach (var line in readLines(file).Select(line => line.Split('#')[0].Trim()))
        {
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, var value])
                keys[key] = value;
            if (line is not [.., '{' or '}'])
                continue;
            var addresses = keys.Where(each => each.Key is ['r', 'i', 'n', 'g', _, '_', ..])
                .Select(each => each.Value).ToList();
            if (addresses.Count > 0)
                nodes[new NodeName(keys.GetValueOrDefault("name", addresses[0]))] = addresses;
            keys.Clear();
        }

        return nodes;
    }

    public ImmutableSortedDictionary<string, string> Storages(Func<string, string> quote)
    {
        var storages = ProxmoxFile.Storages(ProxmoxHost.Lines(proxmox.Etc + "/storage.cfg")).Values
            .Where(HoldsSharedDisks).ToImmutableSortedDictionary(each => each.Name, each => Settings(each, quote));
        // Without pmxcfs, the file would seem to be empty.
        return File.Exists(proxmox.Etc + "/.members") ? storages : throw new IOException(ProxmoxReadiness.NoAnswer);
    }

    // The jobs have Proxmox's default schedule, so that a drill loses as many writes as most guests would.
    private async Task ReplicateAsync(SetupHost host, ToolSteps steps, string vmid, string storage)
    {
        var pool = ProxmoxView.Read(proxmox).Storages[storage];
        var targets = host.Nodes.Where(n => !n.IsArbiter && n.Name != host.Node.Name && pool.IsOn(n.Name.Value));
        foreach (var (number, target) in targets.Index())
        {
            var job = FormattableString.Invariant($"{vmid}-{number}");
            await steps.Run("pvesr", "create-local-job", job, target.Name.Value).ConfigureAwait(false);
            await steps.Run("pvesr", "run", "--id", job).ConfigureAwait(false);
        }
    }

    private static bool HoldsSharedDisks(ProxmoxStorage storage) => storage is { IsProbed: true, HoldsDisks: true };

    private string Settings(ProxmoxStorage storage, Func<string, string> quote)
    {
        string? Text(string key, string? value) => value is null ? null : $"{key} = {quote(value)}";
        string? List(string key, string[] values) =>
            values.Length == 0 ? null : $"{key} = [{string.Join(", ", values.Select(quote))}]";
        var mount = storage.Property("is_mountpoint");
        var (isExternal, keyring) = (storage.Keyring is not null, $"{proxmox.Etc}/priv/ceph/{storage.Name}.keyring");
        var ownConfig = Path.ChangeExtension(keyring, "conf");
        string?[] settings = storage.Type switch
        {
            "rbd" =>
            [
                "type = rbd", Text("pool", storage.Property("pool") ?? "rbd"),
                Text("namespace", storage.Property("namespace")),
                Text("user", storage.Property("username") ?? "admin"),
                Text("keyring", File.Exists(keyring) ? keyring : null),
                isExternal
                    ? List("monitors", ProxmoxFile.List(storage.Property("monhost")!))
                    : Text("config-file", "/etc/pve/ceph.conf"),
                Text("config-file", isExternal && File.Exists(ownConfig) ? ownConfig : null),
            ],
            "lvm" => ["type = lvm, shared = on", Text("path", $"/dev/{storage.Property("vgname")}")],
            "nfs" or "cifs" or "cephfs" or "glusterfs" => [$"type = {storage.Type}", Text("path", storage.Root)],
            _ =>
            [
                "type = dir, shared = on", Text("path", storage.Root),
                Text("mount-point", mount is ['/', ..] ? mount : ProxmoxFile.IsOn(mount) ? storage.Root : null),
            ],
        };
        var nodes = List("nodes", ProxmoxFile.List(storage.Property("nodes") ?? ""));
        return string.Join(", ", settings.Append(nodes).OfType<string>());
    }
}
