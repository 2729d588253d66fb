using System.Globalization;
using System.Security.Cryptography;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Lab.Machines;

/// <summary>
/// A real Ceph cluster with one monitor and in-memory OSDs. Its timeouts are the defaults, and its clients get only
/// the key of a <c>profile rbd</c> user.
/// </summary>
public sealed class LabCeph(string directory, string address, int osds = 1)
{
    private const string Pool = "vms";
    private const string User = "akkaha";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string[] _programs = ["ceph-mon", "ceph-osd", "ceph", "ceph-authtool", "monmaptool"];

    /// <summary>Why it cannot run on this host; null if it can.</summary>
    public static string? Obstacle => _programs.FirstOrDefault(program => ToolPath.Find(program) is null) is { } missing
        ? $"A lab on Ceph needs {missing}: apt install ceph-mon ceph-osd ceph-common qemu-block-extra"
        : null;

    /// <summary>The clients' access to the pool. They use their own configuration file, never the host's.</summary>
    internal CephAccess Access => new(Pool)
    {
        Monitors = $"{address}:3300",
        User = User,
        Keyring = PathOf($"ceph.client.{User}.keyring"),
        ConfigFile = PathOf("ceph.conf"),
    };

    /// <summary>The configuration file for its daemons and its administrator.</summary>
    public string AdminConfig => PathOf("admin.conf");

    /// <summary>Creates and starts it, and waits until its pool accepts writes.</summary>
    /// <param name="commandPrefix">The command prefix that enters the storage server's network namespace, if any.</param>
    /// <param name="tools">Runs the tools.</param>
    /// <param name="stop">Cancels it.</param>
    public async Task StartAsync(IReadOnlyList<string> commandPrefix, IToolRunner tools, CancellationToken stop)
    {
        var cluster = NewId();
        var ids = Enumerable.Range(0, osds).Select(id => id.ToString(CultureInfo.InvariantCulture)).ToList();
        Directory.CreateDirectory(PathOf("mon.a"));
        var client = $"[global]\nmon_host = {Access.Monitors}\n";
        await File.WriteAllTextAsync(Access.ConfigFile!, client, stop).ConfigureAwait(false);
        await File.WriteAllTextAsync(AdminConfig, client + DaemonSettings(cluster), stop).ConfigureAwait(false);
        await RunAsync($"""
            own=ceph.client.{User}.keyring
            ceph-authtool -C $own -g -n client.{User} --cap mon 'profile rbd' --cap osd 'profile rbd pool={Pool}'
            cp $own all.keyring
            for name in mon. osd.{string.Join(" osd.", ids)} client.admin; do
              ceph-authtool all.keyring -g -n $name --cap mon 'allow *' --cap osd 'allow *'
            done
            monmaptool map --create --fsid {cluster} --addv a '[v2:{Access.Monitors}]'
            ceph-mon --mkfs --id a --monmap map
            """).ConfigureAwait(false);
        StartDaemon(commandPrefix, "ceph-mon", "a");
        await Task.WhenAll(ids.Select(id => AddOsdAsync(id, NewId()))).ConfigureAwait(false);
        await RunAsync($"""
            until [ "$(ceph osd dump | grep -c '^osd.* up ')" = {osds} ]; do sleep 0.5; done
            ceph osd pool create {Pool} {(osds == 1 ? 1 : 8)}
            rbd pool init {Pool}
            """).ConfigureAwait(false);

        async Task AddOsdAsync(string id, Guid uuid)
        {
            await RunAsync($"""
                mkdir osd.{id}
                ceph-osd --mkfs --id {id} --no-mon-config --osd-uuid {uuid}
                ceph osd new {uuid} {id}
                """).ConfigureAwait(false);
            StartDaemon(commandPrefix, "ceph-osd", id);
        }

        async Task RunAsync(string script)
        {
            var command = new ToolCommand("sh", ["-ec", script], Timeout)
            {
                WorkingDirectory = directory,
                Environment = new Dictionary<string, string?> { ["CEPH_CONF"] = AdminConfig, ["CEPH_ARGS"] = null },
            };
            if (await tools.RunAsync(command, stop).ConfigureAwait(false) is { Succeeded: false } failed)
            {
                var cause = failed.TimedOut ? "it timed out" : failed.LastWords;
                throw new LabException($"The lab's Ceph did not start: {cause}. Its logs are in {directory}.");
            }
        }
    }

    /// <summary>Kills its daemons, which discards its data.</summary>
    public async Task StopAsync(TimeProvider time)
    {
        foreach (var file in Directory.Exists(directory) ? Directory.GetFiles(directory, "ceph-*.pid") : [])
        {
            if (PidFile.Open(file) is { } daemon)
                await daemon.KillAndWaitAsync(Timeout, time).ConfigureAwait(false);
        }
    }

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));

    private string PathOf(string name) => Path.Combine(directory, name);

    private string DaemonSettings(Guid cluster) => $"""
        fsid = {cluster}
        keyring = "{directory}/all.keyring"
        mon_data = "{directory}/$name"
        osd_data = "{directory}/$name"
        run_dir = "{directory}"
        crash_dir = "{directory}"
        admin_socket = ""
        log_file = ""
        mon_cluster_log_to_file = false
        mon_data_avail_crit = 0
        osd_objectstore = memstore
        osd_pool_default_size = {Math.Min(osds, 3)}
        osd_crush_chooseleaf_type = 0
        [mon]
        admin_socket = "{directory}/ceph-$name.asok"
        [osd]
        admin_socket = "{directory}/ceph-$name.asok"
        public_addr = {address}
        cluster_addr = {address}

        """;

    private void StartDaemon(IReadOnlyList<string> commandPrefix, string program, string id)
    {
        string[] command = [.. commandPrefix, program, "-d", "--conf", AdminConfig, "--id", id];
        var log = ChildStream.AppendTo(PathOf($"{program}.{id}.log"));
        using var child = ChildProcess.Start(new ChildOptions(command[0], command[1..]) { Output = log, Error = log });
        PidFile.Write(PathOf($"{program}.{id}.pid"), child.Process.Id);
    }
}
