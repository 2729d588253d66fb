using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>
/// A step of the package's upgrade from 0.5.0: writes down what that version assumed, so that the node still starts,
/// the others still accept it, and its guests still migrate. The package's script cannot evaluate HOCON and
/// its includes.
/// </summary>
internal static class SettingsUpgrade
{
    public const string CommandName = "keep-old-defaults";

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

    private static void Add(string file, string setting, string risk)
    {
        var text = File.ReadAllText(file);
        var added = $"\n# Added by the upgrade to 0.6.0. {risk}\n{setting}\n";
        // A file in the style of JSON ends with the brace of its root.
        var isBraced = text.Split('\n').Select(line => line.Trim())
            .FirstOrDefault(line => line is not ("" or ['#', ..] or ['/', '/', ..])) is ['{', ..];
        File.WriteAllText(file, text.Insert(isBraced ? text.LastIndexOf('}') : text.Length, added));
        Console.WriteLine($"akkaha: added '{setting}' to {file}, so that this node keeps running as before.");
        Console.WriteLine($"akkaha: {risk} The changelog of 0.6.0 says how to change that.");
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
