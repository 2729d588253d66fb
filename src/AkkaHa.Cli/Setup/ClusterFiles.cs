using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Cli.Commands.Host;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Writes the files of a new cluster, and passes them on to the nodes that join.</summary>
internal sealed class ClusterFiles(SetupFiles files)
{
    private static readonly TimeSpan NodeValidity = TimeSpan.FromDays(825);
    private static readonly TimeSpan AuthorityValidity = TimeSpan.FromDays(3650);

    private string AuthorityDirectory => Path.Combine(Path.GetDirectoryName(files.Node)!, "authority");

    private CertificateAuthority Authority => new(AuthorityDirectory, SystemClock.Instance);

    /// <summary>Sets up the first node, with the authority that issues the certificates of all nodes.</summary>
    public void Create(
        SetupAnswers answers, NodeName own, IReadOnlyList<SetupBmc> bmcs, string? bmcPassword, string? fqdn,
        string ownSettings)
    {
        var address = answers.Nodes[own];
        // Invalid answers must leave no file behind.
        _ = files.Preview(files.ClusterText(answers, bmcs), own, address);
        files.CreateDirectories();
        var authority = Authority;
        authority.Create("AkkaHa cluster", AuthorityValidity);
        authority.MarkShared();
        File.Copy(authority.CertificateFile, files.Authority);
        authority.Issue(own.Value, Names(own.Value, address, fqdn), files.Certificate(own), null, NodeValidity);
        if (bmcPassword is not null)
            Write(files.BmcPassword, bmcPassword);
        var adminPassword = RandomNumberGenerator.GetHexString(16, lowercase: true);
        Write(files.Users, $"admin admin {PasswordHash.Of(adminPassword)}\n");
        Write(files.Cluster, files.ClusterText(answers, bmcs));
        Write(files.Node, files.NodeText(own, address) + ownSettings);
        var page = HostText.WithPort(address, SetupAnswers.ApiPort);
        Console.WriteLine($"Web page: https://{page}/; sign in as admin with {adminPassword}");
    }

    public async Task<int> InviteAsync(JoinRequest request)
    {
        var settings = SettingsReader.ReadFile(files.Node);
        var invitee = request.Node;
        if (!Authority.Exists)
        {
            throw new InvalidOperationException(
                "The key of the cluster's certificate authority is not on this node. "
                + $"Join through a node that has it ('akkaha certificate list'), or restore {AuthorityDirectory}. "
                + "If the key is lost, run: akkaha certificate authority --replace");
        }

        await IssuerClock.CheckAsync(settings.Api.Socket).ConfigureAwait(false);
        var watchdog = await InheritedWatchdog.FindAsync(settings, invitee).ConfigureAwait(false);
        if (request.Replaces
            && !await MachineReplacement.TryPrepareAsync(settings, invitee, request.IsOldMachineOff)
                .ConfigureAwait(false))
            return MachineReplacement.NeedsConfirmation;
        if (!settings.Nodes.TryGetValue(invitee, out var peer))
        {
            await request.AddTo(settings).ConfigureAwait(false);
            var grown = SettingsReader.ReadFile(files.Node);
            peer = grown.Nodes[invitee];
            // An arbiter cannot do that for itself. The invitation has the standard output.
            if (files.IsOfThisHost && peer.IsArbiter && grown.DefaultDriver.Setup is IClusterPlatform platform)
            {
                await platform.OpenFirewallAsync(grown.SetupHost() with { Print = Console.Error.WriteLine })
                    .ConfigureAwait(false);
            }
        }
        else if (request.Bmc is not null)
        {
            await Console.Error.WriteLineAsync(
                $"{invitee} is configured already, so --bmc is not used. See: akkaha config edit").ConfigureAwait(false);
        }

        // Issued in a temporary directory: the secrets here already include this node's certificate, and may include
        // that of a host being replaced.
        var scratch = Directory.CreateTempSubdirectory("akkaha-invitation-");
        try
        {
            var issued = Path.Combine(scratch.FullName, "certificate.p12");
            Authority.Issue(invitee.Value, Names(invitee.Value, peer.Host, request.Fqdn), issued, null, NodeValidity);
            // An arbiter is often a machine with other users and duties.
            string[] authority = Authority.IsShared && !peer.IsArbiter
                ? [Authority.CertificateFile, Authority.KeyFile, Authority.SharedMarker]
                : [];
            string[] shared =
            [
                files.Cluster, files.Authority, .. authority,
                .. Directory.GetFiles(files.Secrets)
                    .Where(file =>
                        Path.GetExtension(file) is not (".p12" or ".new" or Node.Reload.ConfigFiles.BackupSuffix)),
            ];
            var directory = Path.GetDirectoryName(files.Node)!;
            var all = shared.ToImmutableSortedDictionary(file => Path.GetRelativePath(directory, file), File.ReadAllBytes)
                .Add(
                    Path.GetRelativePath(directory, files.Certificate(invitee)),
                    await File.ReadAllBytesAsync(issued).ConfigureAwait(false));
            var invitation = new Invitation(invitee, peer.Host, all)
            {
                Watchdog = watchdog,
                ServesPlatformCertificate = settings.Self.IsArbiter ? null : PageCertificateOffer.IsAccepted(settings),
                FreezeTolerance = settings.Timing.IsFreezeToleranceAuto ? null : settings.Timing.FreezeTolerance,
            };
            ProtectOutput();
            await Console.Out.WriteLineAsync(invitation.Write()).ConfigureAwait(false);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }

        return ExitCodes.Ok;
    }

    /// <summary>The settings that an invitation gives this node; null if they cannot be read before it is saved.</summary>
    public NodeSettings? Preview(Invitation invitation) => Preview(invitation, InheritedTolerance(invitation));

    public void Accept(Invitation invitation, string ownSettings)
    {
        files.CreateDirectories();
        foreach (var (name, content) in invitation.Files)
        {
            var path = Path.Combine(Path.GetDirectoryName(files.Node)!, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            SecretFile.Write(path, content);
        }

        var inherited = InheritedTolerance(invitation);
        Write(files.Node, files.NodeText(invitation.Node, invitation.Address) + inherited + ownSettings);
    }

    // The nodes of an upgraded cluster have it in their own files.
    private string InheritedTolerance(Invitation invitation) =>
        invitation.FreezeTolerance is { } tolerance && Preview(invitation, "") is { Timing.IsFreezeToleranceAuto: true }
            ? FormattableString.Invariant($"akkaha.timing.freeze-tolerance = {tolerance.TotalSeconds}s\n")
            : "";

    private NodeSettings? Preview(Invitation invitation, string ownSettings)
    {
        try
        {
            return invitation.Files.TryGetValue(Path.GetFileName(files.Cluster), out var cluster)
                ? files.Preview(
                    $"{Encoding.UTF8.GetString(cluster)}\n{ownSettings}", invitation.Node, invitation.Address)
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    // With '> FILE', the shell has created a file that other users can usually read.
    private static void ProtectOutput()
    {
        const string Output = "/proc/self/fd/1";
        if (OperatingSystem.IsLinux() && FileNumbers.IsRegular(Output))
            File.SetUnixFileMode(Output, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private static void Write(string path, string text) => SecretFile.Write(path, Encoding.UTF8.GetBytes(text));

    private static string[] Names(params string?[] names) => [.. names.OfType<string>().Distinct()];
}
