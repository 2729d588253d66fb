using System.CommandLine;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>Offers the certificate of a Proxmox node's own web interface for AkkaHa's page.</summary>
/// <param name="directory">Where Proxmox keeps this node's certificates.</param>
internal sealed class PageCertificateOffer(string directory = "/etc/pve/local")
{
    // In the order in which pveproxy prefers them.
    private static readonly string[] Names = ["pveproxy-ssl", "pve-ssl"];

    /// <summary>The answer on the node through which this one joins; null if it is not known.</summary>
    public bool? InviterServes { get; init; }

    /// <summary>Whether a node serves its page with such a certificate.</summary>
    public static bool IsAccepted(NodeSettings settings) =>
        settings.Api.Certificate?.CertificateFile.StartsWith("/etc/pve/", StringComparison.Ordinal) == true;

    public static Option<bool?> Option() => new("--proxmox-certificate")
    {
        Description = "Serve the web page with this Proxmox node's certificate, without prompting. 'false' skips this.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    /// <summary>
    /// The lines for the node's configuration; empty if there is no certificate, or it is not wanted.
    /// </summary>
    /// <param name="isWanted">Null to ask.</param>
    /// <param name="questions">Null without a terminal.</param>
    /// <exception cref="FormatException">It is wanted, and this host has none.</exception>
    public async Task<string> SettingsAsync(bool? isWanted, Questions? questions = null)
    {
        var found = isWanted == false ? null : Names
            .Select(name =>
                new PemCertificate(Path.Combine(directory, $"{name}.pem"), Path.Combine(directory, $"{name}.key")))
            .FirstOrDefault(files => File.Exists(files.CertificateFile) && File.Exists(files.KeyFile));
        if (found is null)
        {
            return isWanted == true
                ? throw new FormatException(
                    $"--proxmox-certificate: {directory} has no certificate. Leave the option out.")
                : "";
        }

        var setting = $"akkaha.api {{ certificate = {Quoted(found.CertificateFile)}, key = {Quoted(found.KeyFile)} }}";
        var question = $"Serve the web page with Proxmox's certificate ({found.CertificateFile})?";
        if (isWanted ?? InviterServes
            ?? await questions.ConfirmOrDefaultAsync(question, byDefault: true).ConfigureAwait(false))
            return $"# The web page uses the certificate of Proxmox's own.\n{setting}\n";
        Console.WriteLine($"To serve the web page with Proxmox's certificate, add to node.conf: {setting}");
        return "";
    }
}
