using System.CommandLine;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha certificate authority | issue</c>: TLS certificates for nodes and operators.</summary>
internal static class CertificateCommand
{
    private const string AdminRole = "admin";
    private const int AuthorityDays = 3650;
    private const int Days = 825;
    private const int MaxDays = 36_500;

    public static Command Create() =>
        new("certificate", "Create, renew and revoke the TLS certificates of nodes and operators.")
        {
            Authority(), Issue(),
            ClusterCertificateCommands.List(), ClusterCertificateCommands.Renew(), ClusterCertificateCommands.Revoke(),
        };

    private static Command Authority()
    {
        var directory = new Option<DirectoryInfo?>("--folder")
        {
            Description = "The directory to create it in. With --replace, the key stays there, and no node gets it.",
        };
        var replace = new Option<bool>("--replace")
        {
            Description = "Replace the authority of the running cluster, and the certificates of all nodes.",
        };
        var node = new NodeOption();
        var name = new Option<string>("--name")
        {
            Description = "The name of the certificate authority.",
            DefaultValueFactory = _ => "AkkaHa cluster",
        };
        var days = DaysOption(AuthorityDays);
        const string Description =
            "Create a certificate authority. Nodes only need ca.pem; one that also has ca-key.pem renews certificates.";
        var command = new Command("authority", Description) { directory, name, days, replace };
        node.AddTo(command);
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            var (folder, validity) = (parsed.GetValue(directory), Validity(parsed.GetValue(days)));
            if (parsed.GetValue(replace))
            {
                var endpoint = node.Endpoint(parsed);
                await using var client = OperatorClient.Start(endpoint);
                await new AuthorityReplacement(client, endpoint).RunAsync(folder, parsed.GetValue(name)!, validity)
                    .ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var authority = new CertificateAuthority(
                folder?.FullName ?? throw new FormatException("Specify --folder DIRECTORY, or --replace."),
                SystemClock.Instance);
            authority.Create(parsed.GetValue(name)!, validity);
            await Console.Out.WriteLineAsync($"Set akkaha.tls.authority to {authority.CertificateFile} on every node.")
                .ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static Command Issue()
    {
        var who = new Argument<string>("name") { Description = "The name of the node or operator." };
        var directory = new Option<DirectoryInfo>("--folder")
        {
            Description = "The directory of the certificate authority.",
            DefaultValueFactory = _ => new("/etc/akkaha/authority"),
        };
        var output = new Option<FileInfo>("--out")
        {
            Description = "Where to write the certificate with its key (PKCS#12, mode 0600).",
            Required = true,
        };
        var hosts = new Option<string[]>("--host")
        {
            Description = "A host name or address to include in the certificate. May be repeated.",
        };
        var password = new Option<FileInfo?>("--password-file")
        {
            Description = "A file with the password that encrypts the output.",
        };
        var role = new Option<string>("--role")
        {
            Description = "A user's role: viewer, operator or admin. The cluster port accepts only admin.",
            DefaultValueFactory = _ => AdminRole,
        };
        role.AcceptOnlyFromAmong("viewer", "operator", AdminRole);
        var days = DaysOption(Days);
        const string Description = "Issue a certificate for a node or a user.";
        var command = new Command("issue", Description) { who, directory, output, hosts, password, role, days };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            var secret = parsed.GetValue(password) is { } file ? SecretFile.Read(file.FullName) : null;
            var written = parsed.GetValue(output)!.FullName;
            await IssuerClock.CheckAsync(NodeOption.DefaultSocket).ConfigureAwait(false);
            var issued = new CertificateAuthority(parsed.GetValue(directory)!.FullName, SystemClock.Instance).Issue(
                parsed.GetValue(who)!, parsed.GetValue(hosts) ?? [], written, secret, Validity(parsed.GetValue(days)),
                parsed.GetValue(role) is var given and not AdminRole ? given : null);
            await Console.Out.WriteLineAsync($"Set akkaha.tls.certificate to {written} for {parsed.GetValue(who)}.")
                .ConfigureAwait(false);
            await Console.Out.WriteLineAsync($"Its serial number is {issued.Serial}. It expires on {issued.Expires:u}.")
                .ConfigureAwait(false);
            if (parsed.GetValue(role) == AdminRole && parsed.GetValue(hosts) is not { Length: > 0 })
            {
                await Console.Out.WriteLineAsync(
                    "This certificate grants full access. For read-only access, use --role viewer.")
                    .ConfigureAwait(false);
            }
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static Option<int> DaysOption(int value) =>
        new("--days") { Description = "The validity period in days.", DefaultValueFactory = _ => value };

    private static TimeSpan Validity(int days) => days is > 0 and <= MaxDays
        ? TimeSpan.FromDays(days)
        : throw new FormatException(FormattableString.Invariant($"--days is {days}; expected 1 to {MaxDays}."));
}
