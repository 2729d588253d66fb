using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using AkkaHa.Lab.Canary;
using AkkaHa.Lab.Machines;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab;

/// <summary>A cluster of lab machines on this host, with real processes, TCP, guests and fence devices.</summary>
internal sealed class LabCluster : IAsyncDisposable
{
    private const int MaxBatches = 25;

    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StorageTimeout = TimeSpan.FromSeconds(60);

    // Commands can be slow on a busy host.
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);
    // Daemons that keep failing also keep logging.
    private static readonly TimeSpan MaxProgressWait = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CertificateValidity = TimeSpan.FromDays(90);

    private readonly TimeProvider _time;
    private readonly ImmutableSortedDictionary<NodeName, LabMachine> _machines;
    private readonly ImmutableSortedDictionary<NodeName, BmcSimulator> _bmcs;
    private readonly OperatorClient _client;

    // Marks the directory of a lab that was stopped with its files kept.
    private const string DownMark = "is-down";

    private LabCluster(
        LabPlan plan, TimeProvider time, ImmutableSortedDictionary<NodeName, LabMachine> machines,
        ImmutableSortedDictionary<NodeName, BmcSimulator> bmcs)
    {
        Plan = plan;
        _time = time;
        _machines = machines;
        _bmcs = bmcs;
        Network = plan.Network(new ToolRunner(time));
        _client = OperatorClient.Start(plan.Endpoint(plan.Nodes.First()));
    }

    public LabPlan Plan { get; }

    public TimeProvider Time => _time;

    /// <summary>Writes a new lab's files; nothing is started.</summary>
    public static async Task<LabCluster> Create(LabOptions options, TimeProvider time, CancellationToken stop)
    {
        var directory = Path.GetFullPath(options.DirectoryPath);
        // Move the files of a failed drill aside, to keep them for diagnosis.
        if (File.Exists(Path.Combine(directory, DownMark)))
            Directory.Move(directory, string.Create(CultureInfo.InvariantCulture, $"{directory}-{time.GetUtcNow():yyyyMMdd-HHmmss}"));
        if (File.Exists(Path.Combine(directory, "lab.json")))
        {
            throw new LabException(
                $"A lab already exists in {directory}. Run 'akkaha lab down --folder {directory}', "
                + "or use another --folder.");
        }
        if (options.HasNamespaces
            && await LabNetwork.ObstacleAsync(new ToolRunner(time), stop).ConfigureAwait(false) is { } obstacle)
            throw new LabException($"{obstacle} Omit --namespaces to use the host's network.");
        var prefix = options.HasNamespaces ? FreeNetwork() : FreePrefix(options.Nodes + 1);
        var usesQemu = UsesTool(
            options.Hypervisor, "qemu", ToolPath.Find("qemu-system-x86_64") is not null,
            "qemu-system-x86_64 (package qemu-system-x86)");
        var usesIpmi = options is not { HasNamespaces: true, Power: "auto" } && UsesTool(
            options.Power, "ipmi", BmcSimulator.IsInstalled && ToolPath.Find("ipmitool") is not null,
            "ipmi_sim and ipmitool (packages openipmi, ipmitool)");
        var plan = new LabPlan(directory, prefix, options.Nodes, options.Vms, options.HasArbiter, usesQemu, usesIpmi)
        {
            MigrationBandwidth = options.MigrationBandwidth,
            HasFenceDevices = options.Power != "none",
            UsesRedfish = options.Power == "redfish",
            UsesPlugs = options.Power == "plugs",
            HasWatchdogs = options.HasWatchdogs,
            NetworkName = options.HasNamespaces ? $"ah{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(3))}" : null,
            UsesCeph = options.UsesCeph,
            Osds = options.Osds,
            HasTls = options.HasTls,
            HasQuarantine = options.HasQuarantine,
            LeavesFencedOff = options.LeavesFencedOff,
            Settings = options.Settings,
        };
        if (plan.UsesCeph && (plan.UsesQemu ? LabCeph.Obstacle : "--storage ceph needs --hypervisor qemu.") is { } why)
            throw new LabException(why);
        Directory.CreateDirectory(plan.DiskDirectory);
        foreach (var vm in plan.UsesCeph ? [] : plan.Vms)
            CanaryDisk.Create(plan.Disk(vm));
        if (plan.HasTls)
            IssueCertificates(plan, time);
        foreach (var bmc in plan.UsesRedfish ? plan.Nodes.Select(plan.Bmc) : [])
            RedfishSimulator.CreateFiles(bmc.DirectoryPath, bmc.Password, time);
        foreach (var plug in plan.UsesPlugs ? plan.Nodes.Select(plan.Bmc) : [])
            PlugSimulator.CreatePassword(plug);
        plan.Save();
        return await OpenNew(plan, time, stop).ConfigureAwait(false);
    }

    /// <summary>Creates the networks first, because the lab's client needs an address in them.</summary>
    private static async Task<LabCluster> OpenNew(LabPlan plan, TimeProvider time, CancellationToken stop)
    {
        if (plan.Network(new ToolRunner(time)) is not { } network)
            return await Open(plan, time, stop).ConfigureAwait(false);
        try
        {
            await network.CreateAsync(stop).ConfigureAwait(false);
            return await Open(plan, time, stop).ConfigureAwait(false);
        }
        catch
        {
            await network.RemoveAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static void IssueCertificates(LabPlan plan, TimeProvider time)
    {
        var authority = new CertificateAuthority(plan.TlsDirectory, time);
        authority.Create("AkkaHa lab", CertificateValidity);
        foreach (var node in plan.Nodes)
            authority.Issue(node.Value, [plan.Address(node)], plan.Tls(node.Value).Certificate, null, CertificateValidity);
        authority.Issue("operator", [], plan.Tls("operator").Certificate, null, CertificateValidity);
        // Drills query nodes that are cut off, and those accept only a certificate that names a node.
        authority.Issue(
            "lab", [.. plan.Nodes.Select(plan.Address)], plan.Tls("lab").Certificate, null, CertificateValidity);
        var password = RandomNumberGenerator.GetHexString(12, lowercase: true);
        var hash = PasswordHash.Of(password);
        SecretFile.Write(plan.PagePasswordFile, Encoding.UTF8.GetBytes(password));
        SecretFile.Write(plan.UsersFile, Encoding.UTF8.GetBytes($"admin admin {hash}\nviewer viewer {hash}\n"));
    }

    /// <summary>Opens an existing lab, which another process may have created.</summary>
    public static async Task<LabCluster> Open(LabPlan plan, TimeProvider time, CancellationToken stop)
    {
        var tools = new ToolRunner(time);
        var powerClient = PowerControllerClient.InPerl ?? [.. SelfCommand.Current(), LabProgram.PowerClientName];
        var isolation = await MachineIsolations.DetectAsync(tools, stop).ConfigureAwait(false);
        var network = plan.Network(tools);
        var machines = ImmutableSortedDictionary.CreateBuilder<NodeName, LabMachine>();
        var bmcs = ImmutableSortedDictionary.CreateBuilder<NodeName, BmcSimulator>();
        foreach (var node in plan.Nodes)
        {
            Directory.CreateDirectory(plan.MachineDirectory(node));
            var bmc = plan.Bmc(node);
            await File.WriteAllTextAsync(plan.ConfigFile(node), LabConfiguration.Of(plan, node, powerClient), stop)
                .ConfigureAwait(false);
            var identity = Path.Combine(plan.MachineDirectory(node), "machine-id");
            if (!File.Exists(identity))
            {
                var machineId = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
                await File.WriteAllTextAsync(identity, machineId + "\n", stop).ConfigureAwait(false);
            }
            string[] environment = plan.HasSlowGuests ? ["env", $"{EmbeddedGuest.SlowVariable}=1"] : [];
            string[] daemon = [.. SelfCommand.Beside("../akkaha"), "node", "run", "--config", plan.ConfigFile(node)];
            var number = LabPlan.Number(node);
            var command = new LabMachineSettings(node, plan.MachineDirectory(node), [.. environment, .. daemon], isolation)
            {
                Plug = network is null
                    ? null
                    : new LabPlug(network.CommandPrefix(number), network.PlugScript(number), network.UnplugScript(number)),
            };
            var machine = LabMachine.Create(command, tools, time);
            machines[node] = machine;
            if (plan.UsesIpmi)
                bmcs[node] = BmcSimulator.Create(bmc, time);
            var uuidFile = Path.Combine(plan.MachineDirectory(node), "system-uuid");
            if (plan.UsesIpmi || plan.UsesRedfish)
                await File.WriteAllTextAsync(uuidFile, bmc.SystemUuid + "\n", stop).ConfigureAwait(false);
        }

        return new LabCluster(plan, time, machines.ToImmutable(), bmcs.ToImmutable());
    }

    /// <summary>Starts everything and waits until the cluster is quorate and all VMs run.</summary>
    public async Task Up(Action<string> progress, CancellationToken stop)
    {
        foreach (var bmc in _bmcs.Values)
            await bmc.StartAsync(stop).ConfigureAwait(false);
        if (Plan.UsesRedfish)
            StartHelper(Plan.ControllerPidFile, LabProgram.RedfishName, Plan.DirectoryPath);
        else if (Plan.UsesPlugs)
            StartHelper(Plan.ControllerPidFile, LabProgram.PlugsName, Plan.DirectoryPath);
        else if (!Plan.UsesIpmi)
            StartHelper(Plan.ControllerPidFile, LabProgram.PowerControllerName, Plan.ControllerSocket, Plan.MachinesDirectory);
        if (Plan.UsesCeph)
            await StartCeph(progress, stop).ConfigureAwait(false);
        else if (Network is { } network && Plan.UsesQemu)
            StartStorage(network);
        if (Plan.HasWatchdogs)
            StartHelper(Plan.WatchdogsPidFile, LabProgram.EmulatedWatchdogName, Plan.MachinesDirectory);
        foreach (var machine in _machines.Values)
            await machine.PowerOnAsync(stop).ConfigureAwait(false);
        progress($"{_machines.Count} machines are on: hypervisor {Plan.Hypervisor}, power {Plan.FenceDevice}");
        var status = await WaitFor(
            s => s.CrmNode is not null && !s.IsStale && s.Nodes.Count(n => n.Condition == "online") == Plan.NodeCount,
            Plan.Hosts, TimeSpan.FromSeconds(60), "the cluster to form with all nodes online", stop, LogBytes)
            .ConfigureAwait(false);
        progress($"the cluster is formed: CRM on {status.CrmNode}");
        await WaitForStorage(status.CrmNode!.Value, stop).ConfigureAwait(false);
        // Every node scans its processes for a new guest. Guests that are added together share those scans.
        var missing = Plan.Vms.Where(vm => status.Resources.All(r => r.Id != vm));
        foreach (var batch in missing.Chunk(1 + (Plan.VmCount / MaxBatches)))
            await Task.WhenAll(batch.Select(vm => Add(status.CrmNode!.Value, vm, stop))).ConfigureAwait(false);

        await WaitForVms(stop).ConfigureAwait(false);
        progress($"{Plan.VmCount} VMs run");
    }

    private Task Add(NodeName asked, ResourceId vm, CancellationToken stop)
    {
        // Under emulation, the BIOS needs three times the CPU time for a virtio disk.
        var disk = new DiskDefinition(LabPlan.Storage, Plan.DiskAddress(vm)) { Bus = DiskBus.Ide };
        var definition = new ResourceDefinition(vm, new Guid(RandomNumberGenerator.GetBytes(16)), "canary", 16, 1, [disk]);
        return SubmitUntilCommitted(asked, new AddResource(definition, RequestedState.Started), stop);
    }

    // A starting daemon logs each step, long before it answers.
    private long LogBytes() => Plan.Nodes
        .Select(node => new FileInfo(Path.Combine(Plan.MachineDirectory(node), "daemon.log")))
        .Sum(log => log.Exists ? log.Length : 0);

    // A node is online before its first storage probe ends. Placement skips it until then, which would leave it empty.
    private async Task WaitForStorage(NodeName asked, CancellationToken stop)
    {
        var problem = "no node answered";
        for (var began = _time.GetTimestamp(); _time.GetElapsedTime(began) < StorageTimeout;)
        {
            try
            {
                var report = await _client.Ask(Plan.Endpoint(asked), StorageStatusRequest.Instance, AskTimeout)
                    .ConfigureAwait(false);
                var ready = report.Storages.Where(s => s is { Storage: LabPlan.Storage, IsAvailable: true });
                var waiting = Plan.Hosts.Except(ready.Select(s => s.Node)).ToList();
                if (waiting.Count == 0)
                    return;
                problem = $"it is not available on {string.Join(", ", waiting)}";
            }
            catch (OperatorException e)
            {
                problem = e.Message.TrimEnd('.');
            }

            await Task.Delay(PollInterval, _time, stop).ConfigureAwait(false);
        }

        throw new LabException(
            $"Timed out waiting for the storage {LabPlan.Storage}: {problem}. "
            + $"The daemons' logs are in {Plan.MachinesDirectory}/*/daemon.log.");
    }

    /// <summary>Stops everything and optionally removes the files. Ignores parts that are already gone.</summary>
    public async Task Down(bool keepFiles)
    {
        foreach (var machine in _machines.Values)
            await machine.PowerOffAsync().ConfigureAwait(false);
        foreach (var bmc in _bmcs.Values)
            await bmc.StopAsync().ConfigureAwait(false);
        foreach (var file in new[] { Plan.ControllerPidFile, Plan.WatchdogsPidFile, Plan.StoragePidFile })
        {
            if (PidFile.Open(file) is { } helper)
                await helper.KillAndWaitAsync(TimeSpan.FromSeconds(5), _time).ConfigureAwait(false);
        }

        await Plan.Ceph.StopAsync(_time).ConfigureAwait(false);
        if (Network is { } network)
            await network.RemoveAsync().ConfigureAwait(false);
        if (!keepFiles)
            Directory.Delete(Plan.DirectoryPath, recursive: true);
        else
            await File.WriteAllTextAsync(Path.Combine(Plan.DirectoryPath, DownMark), "").ConfigureAwait(false);
    }

    /// <summary>The machines' networks; null if they use the host's.</summary>
    public LabNetwork? Network { get; }

    public LabMachine Machine(NodeName node) => _machines[node];

    /// <summary>Submits a command once, and returns when it is committed.</summary>
    /// <exception cref="OperatorException">It was refused, or its outcome is unknown.</exception>
    public Task<CommandAccepted> Submit(NodeName node, LogCommand command) =>
        _client.Ask(Plan.Endpoint(node), new Submit(command) { AllowsDowntime = true }, CommandTimeout);

    /// <summary>
    /// Submits a command, and retries while its outcome is unknown: all nodes share one host, which may be busy.
    /// </summary>
    /// <exception cref="OperatorException">It was refused as invalid, or timed out.</exception>
    public async Task SubmitUntilCommitted(NodeName node, LogCommand command, CancellationToken stop)
    {
        var began = _time.GetTimestamp();
        for (var isRepeated = false; ; isRepeated = true)
        {
            try
            {
                await Submit(node, command).ConfigureAwait(false);
                return;
            }
            // A retry is usually invalid because an earlier attempt was committed. If not, the caller's wait times out.
            catch (OperatorException e) when (isRepeated && e.IsInputWrong)
            {
                return;
            }
            catch (OperatorException e) when (!e.IsInputWrong && _time.GetElapsedTime(began) < CommandTimeout)
            {
                await Task.Delay(PollInterval, _time, stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The committed records of all resources, with the groups and rules.</summary>
    public Task<ResourceReply> Resources(NodeName node) => _client.Resources(Plan.Endpoint(node), null, AskTimeout);

    /// <summary>Waits until all VMs run, one of them beside the CRM, so that a drill of that node moves one.</summary>
    public async Task<StatusReply> WaitForVmBesideCrm(CancellationToken stop)
    {
        var status = await WaitForVms(stop).ConfigureAwait(false);
        var crm = status.CrmNode!.Value;
        if (status.Resources.IsEmpty)
            throw new LabException("The lab has no VM that could fail over. The drill was not started.");
        if (status.Resources.Exists(vm => vm.Node == crm) || !Plan.Hosts.Contains(crm))
            return status;
        var move = new MoveResource(status.Resources[0].Id, crm, MoveKind.Relocate, "a drill needs a VM there");
        await SubmitUntilCommitted(crm, move, stop).ConfigureAwait(false);
        return await WaitFor(
            s => AllRun(s) && s.Resources[0].Node == crm, [crm], MoveTimeout, $"a VM to run on {crm}", stop)
            .ConfigureAwait(false);
    }

    /// <summary>Refuses a drill on a node that the cluster cannot spare, since it would be sure to fail.</summary>
    /// <exception cref="LabException">The other nodes would have no majority, or no room for its VMs.</exception>
    public async Task RequireSpare(NodeName victim)
    {
        var observer = Plan.Nodes.First(n => n != victim);
        var outcome = await AskUntilAnswered(observer, new PlanRequest([victim])).ConfigureAwait(false);
        if (SpareCapacity.Problem(victim, outcome) is { } problem)
            throw new LabException($"{problem} The drill was not started.");
    }

    // On a busy host the CRM can be without authority for a moment.
    private async Task<T> AskUntilAnswered<T>(NodeName node, IOperatorQuery<T> query)
    {
        for (var began = _time.GetTimestamp(); ; await Task.Delay(PollInterval, _time).ConfigureAwait(false))
        {
            try
            {
                return await _client.Ask(Plan.Endpoint(node), query, AskTimeout).ConfigureAwait(false);
            }
            catch (OperatorException e) when (!e.IsInputWrong && _time.GetElapsedTime(began) < CommandTimeout)
            {
                // Asked again.
            }
        }
    }

    public bool AllRun(StatusReply status) =>
        !status.IsStale && Plan.Vms.All(vm => status.Resources.Any(r => r.Id == vm && r.Actual == "started"));

    /// <summary>Waits until every VM runs and has written its disk. Before that, a canary can detect nothing.</summary>
    public async Task<StatusReply> WaitForVms(CancellationToken stop)
    {
        var status = await WaitFor(AllRun, Plan.Nodes, TimeSpan.FromSeconds(60 + Plan.VmCount), "all VMs to run", stop)
            .ConfigureAwait(false);
        var started = _time.GetTimestamp();
        while (Plan.Vms.FirstOrDefault(vm => Plan.ReadCanary(vm).State is null) is { Number: > 0 } silent)
        {
            if (_time.GetElapsedTime(started) > TimeSpan.FromSeconds(30))
            {
                throw new LabException(
                    $"{silent} is reported as running, but has written nothing to {Plan.DiskAddress(silent)}.");
            }
            await Task.Delay(PollInterval, _time, stop).ConfigureAwait(false);
        }

        return status;
    }

    /// <summary>The status from the first of these nodes that answers; null if none does.</summary>
    public async Task<StatusReply?> Status(IEnumerable<NodeName> nodes, TimeSpan timeout)
    {
        foreach (var node in nodes)
        {
            if (await _machines[node].StatusAsync().ConfigureAwait(false) != PowerState.On)
                continue;
            try
            {
                return await _client.Ask(Plan.Endpoint(node), StatusRequest.Instance, timeout).ConfigureAwait(false);
            }
            catch (OperatorException)
            {
                // Try the next node.
            }
        }

        return null;
    }

    public async Task<ImmutableList<EventRecord>> Events(NodeName node)
    {
        try
        {
            var request = new EventsRequest(0, EventsRequest.MaxLimit);
            return (await _client.Ask(Plan.Endpoint(node), request, AskTimeout).ConfigureAwait(false)).Events;
        }
        catch (OperatorException)
        {
            return [];
        }
    }

    /// <summary>Polls the status until it meets the condition. The timeout restarts when the progress changes.</summary>
    /// <exception cref="LabException">It timed out; the message describes the last status.</exception>
    public async Task<StatusReply> WaitFor(
        Func<StatusReply, bool> wanted, IEnumerable<NodeName> nodes, TimeSpan timeout, string what,
        CancellationToken stop, Func<long>? progress = null)
    {
        var (began, started, mark) = (_time.GetTimestamp(), _time.GetTimestamp(), progress?.Invoke());
        StatusReply? last = null;
        while (_time.GetElapsedTime(started) < timeout)
        {
            last = await Status(nodes, AskTimeout).ConfigureAwait(false) ?? last;
            if (last is not null && wanted(last))
                return last;
            if (progress?.Invoke() is { } now && now != mark && _time.GetElapsedTime(began) < MaxProgressWait)
                (started, mark) = (_time.GetTimestamp(), now);
            await Task.Delay(PollInterval, _time, stop).ConfigureAwait(false);
        }

        var lastState = last is null
            ? "no node answered"
            : $"{(last.WaitsFor.Length > 0 ? last.WaitsFor + "; " : "")}nodes {string.Join(", ", last.Nodes.Select(n => $"{n.Name} {n.Condition}"))}; "
                + $"resources {string.Join(", ", last.Resources.Select(r => $"{r.Id} {r.Actual}{(r.Reason.Length > 0 ? $" ({r.Reason})" : "")}"))}";
        throw new LabException(string.Create(
            CultureInfo.InvariantCulture,
            $"Timed out after {timeout.TotalSeconds:0} s waiting for {what}: {lastState}. "
            + $"The daemons' logs are in {Plan.MachinesDirectory}/*/daemon.log."));
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    /// <summary>
    /// Serves the disks over NBD on the storage network. They have no locks, so only AkkaHa prevents a second writer.
    /// </summary>
    private void StartStorage(LabNetwork network)
    {
        List<string> arguments =
        [
            .. network.StorageCommandPrefix.Skip(1), "qemu-storage-daemon", "--nbd-server",
            string.Create(
                CultureInfo.InvariantCulture,
                $"addr.type=inet,addr.host={network.Address(LabLink.Storage, LabNetwork.StorageServer)},addr.port={LabPlan.NbdPort},max-connections=0"),
        ];
        foreach (var vm in Plan.Vms)
        {
            var name = vm.ToString().Replace(':', '-');
            arguments.AddRange(
            [
                "--blockdev", $"driver=file,node-name={name},filename={QemuOptions.Escape(Plan.Disk(vm))}",
                "--export", $"type=nbd,id=e-{name},node-name={name},name={name},writable=on",
            ]);
        }

        var log = ChildStream.AppendTo(Path.Combine(Plan.DirectoryPath, "storage.log"));
        using var child = ChildProcess.Start(new ChildOptions(network.StorageCommandPrefix[0], arguments) { Output = log, Error = log });
        PidFile.Write(Plan.StoragePidFile, child.Process.Id);
    }

    private async Task StartCeph(Action<string> progress, CancellationToken stop)
    {
        if (Network is not null)
            await Network.ObserveStorageAsync(stop).ConfigureAwait(false);
        await Plan.Ceph.StartAsync(Network?.StorageCommandPrefix ?? [], new ToolRunner(_time), stop).ConfigureAwait(false);
        foreach (var vm in Plan.Vms)
            CanaryDisk.CreateNew(Plan.Image(vm));
        progress($"Ceph is up; try: rbd --conf {Plan.Ceph.AdminConfig} ls --long {Plan.Ceph.Access.Pool}");
    }

    private static void StartHelper(string pidFile, params IReadOnlyList<string> arguments)
    {
        var self = SelfCommand.Current();
        using var child = ChildProcess.Start(new ChildOptions(self[0], [.. self.Skip(1), .. arguments]));
        PidFile.Write(pidFile, child.Process.Id);
    }

    private static bool UsesTool(string option, string real, bool isInstalled, string what) => option switch
    {
        "auto" => isInstalled,
        _ when option == real => isInstalled
            ? true
            : throw new LabException($"{what} is not installed. Install it, or use 'auto'."),
        _ => false,
    };

    /// <summary>A network in which this host has no address yet.</summary>
    private static string FreeNetwork()
    {
        for (var tries = 0; tries < 100; tries++)
        {
            var prefix = string.Create(CultureInfo.InvariantCulture, $"10.{64 + (RandomNumberGenerator.GetBytes(1)[0] % 62)}");
            if (Interfaces.AddressIn(IPNetwork.Parse($"{prefix}.0.0/16")) is null)
                return string.Create(CultureInfo.InvariantCulture, $"{prefix}.{(int)LabLink.Cluster}");
        }

        throw new LabException("No free addresses were found for the lab's networks.");
    }

    /// <summary>Loopback addresses that no other lab on this host uses.</summary>
    private static string FreePrefix(int nodes)
    {
        for (var tries = 0; tries < 100; tries++)
        {
            var bytes = RandomNumberGenerator.GetBytes(2);
            var prefix = string.Create(CultureInfo.InvariantCulture, $"127.{1 + (bytes[0] % 254)}.{1 + (bytes[1] % 254)}");
            bool IsFree(int i) =>
                LocalAddress.IsFree(string.Create(CultureInfo.InvariantCulture, $"{prefix}.{i}"), LabPlan.RemotingPort);
            if (Enumerable.Range(1, nodes).All(IsFree))
                return prefix;
        }

        throw new LabException("No free loopback addresses were found for the lab's nodes.");
    }
}
