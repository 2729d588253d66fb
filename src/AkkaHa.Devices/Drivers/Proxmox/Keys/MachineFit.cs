using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Proxmox.Keys;

/// <summary>Compares a guest's CPUs and machine with what this host has. No hookscript can provide those.</summary>
internal sealed partial class MachineFit(ProxmoxCluster cluster)
{
    private const string Custom = "custom-";

    private readonly SlowChecks _trials = new(cluster.Time);

    private string Qemu => cluster.Host.Root + "/usr/bin/kvm";

    /// <summary>Completes when the trials that the checks so far have begun are over.</summary>
    public Task Idle => _trials.Idle;

    /// <summary>Why the start would fail; null if nothing shows that.</summary>
    public async Task<string?> ProblemAsync(ProxmoxConfig config, ProxmoxView view) => config.Id.Kind == ResourceKind.Vm
        ? CpuProblem(config) ?? await TrialAsync(config, view).ConfigureAwait(false)
        : CpuSetProblem(new RawLxc(config).Cpus) ?? new RawLxc(config).MissingIds(Lines);

    /// <summary>The options with which QEMU fails if this host lacks the guest's machine type or CPU model.</summary>
    /// <remarks>Proxmox starts a guest under KVM only if the host has every feature of its model.</remarks>
    public static string[] TrialOptions(ProxmoxConfig config, ProxmoxView view)
    {
        var machine = ProxmoxValue.Parse(config.Keys.GetValueOrDefault("machine", ""));
        var type = Revision().Replace(machine.Option("type") ?? machine.Main, "");
        string[] ofMachine = type.StartsWith("pc-", StringComparison.Ordinal) ? ["-machine", type] : [];
        return UsesKvm(config) && Model(config, view) is { } model ? [.. ofMachine, "-cpu", model] : ofMachine;
    }

    private static string? Model(ProxmoxConfig config, ProxmoxView view)
    {
        var cpu = ProxmoxValue.Parse(config.Keys.GetValueOrDefault("cpu", ""));
        var name = cpu.Option("cputype") ?? cpu.Main;
        var custom = view.CpuModels.Find(section => Custom + section.Name == name);
        var model = custom is null ? name : custom.Property("reported-model") ?? "kvm64";
        // Hyper-V's flags depend on others that Proxmox adds, and QEMU does not know 'nested-virt'.
        var flags = ProxmoxFile.List($"{custom?.Property("flags")};{cpu.Option("flags")}")
            .Where(flag => flag is not [_, 'h', 'v', '-' or '_', ..] && flag[1..] != "nested-virt");
        string[] parts = model switch
        {
            "" or "host" or "max" => [],
            "x86-64-v2" => [model, .. flags],
            ['x', '8', '6', ..] => [model.Replace("-AES", "", StringComparison.Ordinal), "+aes", .. flags],
            ['O', 'p', 't', 'e', 'r', 'o', 'n', ..] => [model, "-rdtscp", .. flags],
            _ => [model.Replace("Icelake-Client", "Icelake-Server", StringComparison.Ordinal), .. flags],
        };
        return parts is [] ? null : CpuModel.ForQemu(string.Join(',', [.. parts, "enforce"]));
    }

    private static bool UsesKvm(ProxmoxConfig config) => ProxmoxFile.IsOn(config.Keys.GetValueOrDefault("kvm", "1"));

    private string? CpuProblem(ProxmoxConfig config)
    {
        var threads = Lines("/proc/cpuinfo").Count(line => line.StartsWith("processor", StringComparison.Ordinal));
        var cpus = GuestSummary.MostCpus(config);
        if (threads > 0 && cpus > threads)
            return $"it has {threads} CPU threads, and the guest's sockets and cores need {cpus} (lower them)";
        // The kernel ignores the CPUs that it lacks, as long as one remains.
        if (config.Keys.TryGetValue("affinity", out var affinity) && OnlineCpus() is { Count: > 0 } online
            && !online.Overlaps(IdSet.Parse(affinity)))
            return $"it has none of the CPUs {affinity} (change the guest's affinity)";
        return config.Keys.ContainsKey("intel-tdx") && Lines("/sys/module/kvm_intel/parameters/tdx") is not ["Y"]
            ? "it has no Intel TDX (enable it in the firmware and in kvm_intel)"
            : null;
    }

    private string? CpuSetProblem(string? set) =>
        set is not null && OnlineCpus() is { Count: > 0 } online && !online.IsSupersetOf(IdSet.Parse(set))
            ? $"it lacks some of the CPUs {set} (change the container's cpuset.cpus)"
            : null;

    private Task<string?> TrialAsync(ProxmoxConfig config, ProxmoxView view)
    {
        var isNative = config.Keys.GetValueOrDefault("arch", "x86_64") == "x86_64";
        var options = TrialOptions(config, view);
        if (options is [] || !isNative || !File.Exists(Qemu))
            return Task.FromResult<string?>(null);
        string[] plain = ["-accel", UsesKvm(config) ? "kvm" : "tcg"];
        return _trials.FindingAsync(
            string.Join(' ', [.. plain, .. options]), TrialQemu.Installation(path => cluster.Host.Root + path),
            finding => finding is null ? StartProof.MaxAge : TimeSpan.FromMinutes(1), FailureAsync);

        // A host that starts nothing has its own problem.
        async Task<string?> FailureAsync() => await RunAsync([.. plain, .. options]).ConfigureAwait(false) is { } why
            && await RunAsync(plain).ConfigureAwait(false) is null
                ? $"it lacks the guest's machine type or CPU model (choose an older one, or upgrade it): {why}"
                : null;
    }

    private Task<string?> RunAsync(string[] options) =>
        TrialQemu.RunAsync(cluster.Tools, Qemu, options, CancellationToken.None);

    private SortedSet<long> OnlineCpus() => IdSet.Parse(string.Concat(Lines("/sys/devices/system/cpu/online")));

    private string[] Lines(string path) => ProxmoxHost.Lines(cluster.Host.Root + path);

    [GeneratedRegex(@"(\+pve\d+)?(\.pxe)?\z")]
    private static partial Regex Revision();
}
