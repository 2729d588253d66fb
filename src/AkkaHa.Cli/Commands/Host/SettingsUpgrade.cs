using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>
/// The steps of the package's upgrade that concern the settings. The package's script cannot evaluate HOCON and its
/// includes.
/// </summary>
internal static class SettingsUpgrade
{
    public const string CommandName = "keep-old-defaults";
    public const string SafeDefaultsName = "take-safe-defaults";
    public const string CheckName = "check-settings";

    /// <summary>Fails if the daemon would refuse the settings. It asks no storage or device.</summary>
    public static int Check(string file)
    {
        _ = SettingsReader.ReadFile(file);
        return ExitCodes.Ok;
    }

    /// <summary>From 0.6.0: replaces what the upgrade from 0.5.0 had to leave unsafe.</summary>
    public static async Task<int> TakeSafeDefaultsAsync(string file)
    {
        var settings = SettingsReader.ReadFile(file);
        var root = new SettingsFile(file, SettingsReader.Parse(file)).Root.Child("akkaha");
        var usual = TimeBudget.WatchdogTimeout(settings.Timing with { IsFreezeToleranceAuto = true });
        // Only nodes with a watchdog compare its timeout, so this cannot keep the node out of its cluster.
        var isDerived = root.Child("watchdog").DurationOrAuto("timeout", TimeSpan.Zero, TimeSpan.MaxValue) is null;
        if (settings.Watchdog.Device is null && isDerived && settings.Watchdog.Timeout < usual)
        {
            var setting = FormattableString.Invariant($"akkaha.watchdog.timeout = {usual.TotalSeconds}s");
            Append(file, setting, "0.7.0. A watchdog that is added later must outlast a stall of 10 s.");
            Console.WriteLine($"akkaha: added '{setting}' to {file}, for a watchdog that you may add later.");
        }

        if (settings.Tls is { Authority: null } tls)
            await PinAuthoritiesAsync(file, settings, tls).ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    /// <summary>From 0.5.0: writes down what that version assumed, so that the node keeps running as before.</summary>
    public static int Run(string file)
    {
        var root = new SettingsFile(file, SettingsReader.Parse(file)).Root.Child("akkaha");
        if (TlsStep(root) is var (setting, risk))
            Add(file, setting, risk);
        // A guest that runs under tcg cannot migrate to a node that has chosen KVM.
        if (root.Child("hypervisor").Child("qemu").Text("accelerator") == "auto")
            Add(file, "akkaha.hypervisor.qemu.accelerator = tcg", "An emulated CPU is many times slower than KVM.");
        if (DerivesSharedTimeouts(root))
            Add(file, "akkaha.timing.freeze-tolerance = 2s", "A watchdog resets a host that stalls for 3 s.");
        return ExitCodes.Ok;
    }

    // This changes only the defaults of these two, so values in cluster.conf take precedence later.
    private static bool DerivesSharedTimeouts(Section root)
    {
        bool IsAuto(string section, string key) =>
            root.Child(section).DurationOrAuto(key, TimeSpan.Zero, TimeSpan.MaxValue) is null;
        return IsAuto("timing", "freeze-tolerance") && (IsAuto("lease", "node-ttl") || IsAuto("watchdog", "timeout"));
    }

    // A node that is down may have another authority, and would be refused when it returns.
    private static async Task PinAuthoritiesAsync(string file, NodeSettings settings, TlsSettings tls)
    {
        var used = new UsedAuthorities(tls.Files);
        var nodes = settings.Nodes.Values.ToList();
        var roots = await Task.WhenAll(nodes.Select(node => node.Name == settings.Node
            ? Task.FromResult(used.Own())
            : used.OfPeerAsync(node.Host, node.Port, SystemClock.Instance))).ConfigureAwait(false);
        if (nodes.Where((_, at) => roots[at] is null).Select(node => node.Name).ToList() is [_, ..] unknown)
        {
            Console.WriteLine($"akkaha: akkaha.tls.authority stays 'system', because no trusted certificate was found "
                + $"for {string.Join(", ", unknown)}. Once all nodes run: akkaha {SafeDefaultsName} {file}");
            return;
        }

        var pinned = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, "authorities.pem");
        await File.WriteAllLinesAsync(pinned, roots.Distinct()!).ConfigureAwait(false);
        Append(file, $"akkaha.tls.authority = {Conversions.Quoted(pinned)}", "0.7.0, in place of 'system'.");
        Console.WriteLine($"akkaha: this node now trusts only the authorities of the members, in {pinned}.");
    }

    private static void Add(string file, string setting, string risk)
    {
        Append(file, setting, $"0.6.0. {risk}");
        Console.WriteLine($"akkaha: added '{setting}' to {file}, so that this node keeps running as before.");
        Console.WriteLine($"akkaha: {risk} The changelog of 0.6.0 says how to change that.");
    }

    private static void Append(string file, string setting, string versionAndReason)
    {
        var text = File.ReadAllText(file);
        var added = $"\n# Added by the upgrade to {versionAndReason}\n{setting}\n";
        // A file in the style of JSON ends with the brace of its root.
        var isBraced = text.Split('\n').Select(line => line.Trim())
            .FirstOrDefault(line => line is not ("" or ['#', ..] or ['/', '/', ..])) is ['{', ..];
        File.WriteAllText(file, text.Insert(isBraced ? text.LastIndexOf('}') : text.Length, added));
    }

    private static (string Setting, string Risk)? TlsStep(Section root)
    {
        var tls = root.Child("tls");
        if (TlsSettingsReader.IsNone(tls))
            return null;
        if (tls.TextOrNone("certificate") is not null)
        {
            return tls.TextOrNone("authority") is null
                ? ("akkaha.tls.authority = system", "Any certificate that this host trusts controls the cluster.")
                : null;
        }

        var (self, nodes) = SettingsReader.Members(root);
        var keepsLastCertificate = new TlsMemory(root.Text("data-directory")).Last() is not null;
        return keepsLastCertificate || TlsRequirement.IsLoopback(nodes[self].Host)
            ? null
            : ("akkaha.tls.certificate = none", "Without TLS, anyone who reaches its port controls the cluster.");
    }
}
