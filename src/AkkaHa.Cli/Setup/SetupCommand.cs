using System.Collections.Immutable;
using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Setup;

/// <summary><c>akkaha setup</c>: configures the first node of a cluster, or with <c>--join</c> another one.</summary>
internal static class SetupCommand
{
    private const string SoftdogRisk =
        "This host has only softdog, which is also what Proxmox's HA relies on by default. It is a timer of the kernel "
        + "that it guards: if that kernel hangs in part, a guest can run twice and corrupt its disks.";

    private static readonly TimeSpan NodeValidity = TimeSpan.FromDays(825);
    private static readonly TimeSpan AuthorityValidity = TimeSpan.FromDays(3650);

    public static Command Create(Func<FileInfo, Task<int>> check)
    {
        var nodes = new Option<string[]>("--nodes")
        {
            Description = "All node names and addresses: pve1=10.0.0.1,pve2=10.0.0.2,pve3=10.0.0.3.",
            AllowMultipleArgumentsPerToken = true,
        };
        var arbiter = new Option<string?>("--arbiter")
        {
            Description = "A node that votes but runs no guests, as the third vote for two hypervisors.",
        };
        var name = new Option<string?>("--name") { Description = "This host's node name. Default: its host name." };
        var hypervisor = new Option<string?>("--hypervisor")
        {
            Description = "qemu, libvirt or proxmox. Default: the one that runs on this host.",
        };
        var offered = Plugins.BuiltIn.Drivers.FindAll(driver => driver.Setup.IsOffered);
        hypervisor.AcceptOnlyFromAmong([.. offered.Select(driver => driver.Name)]);
        var softdog = new Option<bool>("--softdog")
        {
            Description =
                "Fail over on softdog's timeout, as Proxmox does. A kernel that hangs in part can then run a guest twice.",
        };
        var storages = new Option<string[]>("--storage")
        {
            Description = "A name and a shared directory, Ceph pool, volume group or LUN: nfs=/mnt/vm, "
                + "ceph=rbd:POOL:id=USER, san=lvm:GROUP, disk=lun:DEVICE.",
            AllowMultipleArgumentsPerToken = true,
        };
        var bmcOption = new Option<string[]>("--bmc")
        {
            Description = "The address of each node's BMC, with Redfish or IPMI: pve1=10.0.1.1,pve2=10.0.1.2.",
            AllowMultipleArgumentsPerToken = true,
        };
        var user = new Option<string>("--bmc-user")
        {
            Description = "The BMC user name.",
            DefaultValueFactory = _ => "fence",
        };
        var password = new Option<FileInfo?>("--bmc-password-file") { Description = "A file with the BMC password." };
        var alerts = new Option<string[]>("--alerts")
        {
            Description = "Where to send alerts: mail addresses, a webhook's URL, or both.",
            AllowMultipleArgumentsPerToken = true,
        };
        var directory = new Option<DirectoryInfo>("--folder")
        {
            Description = "The configuration directory.",
            DefaultValueFactory = _ => new DirectoryInfo("/etc/akkaha"),
        };
        var join = new Option<string?>("--join")
        {
            Description = "Join this node's cluster, over SSH as root. Also works for a node that is not listed yet. "
                + "'-' reads an invitation from standard input.",
        };
        var invite = new Option<string?>("--invite")
        {
            Description =
                "Print an invitation for this node, as input for 'akkaha setup --join -'. It contains secrets.",
        };
        var address = new Option<string?>("--address")
        {
            Description =
                "The address of a node that the cluster does not list yet. Default with --join: the one that reaches that node.",
        };
        var fqdn = new Option<string?>("--fqdn")
        {
            Description = "The node's fully qualified name, for its certificate. Default: this host's.",
        };
        var start = new Option<bool?>("--start")
        {
            Description = "Enable and start the daemon without prompting. '--start false' skips this.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var pageCertificate = PageCertificateOffer.Option();
        var heartbeat = SetupSan.HeartbeatOption();
        const string Description =
            "Create a cluster, or join one. Prompts for missing values, and reports unmet requirements.";
        var command = new Command("setup", Description)
        {
            nodes, arbiter, name, hypervisor, storages, bmcOption, user, password, directory, join, invite, start, address,
            fqdn, softdog, alerts, pageCertificate, heartbeat,
        };
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            var files = new SetupFiles(parsed.GetValue(directory)!.FullName);
            var fullName = JoinRequest.HostName(parsed.GetValue(fqdn), fqdn.Name);
            if (parsed.GetValue(invite) is { } invitee)
                return await Invite(files, Request(invitee)).ConfigureAwait(false);
            if (File.Exists(files.Node))
            {
                throw new InvalidOperationException(
                    $"{files.Node} already exists and was not changed. Edit it, or remove it to start over.");
            }
            var driver = parsed.GetValue(hypervisor) is { } chosen
                ? Plugins.BuiltIn.Driver(chosen)
                : offered.FindLast(each => each.Setup.IsPresent)!;
            var platform = driver.Setup as IClusterPlatform;
            var own = parsed.GetValue(name)
                ?? platform?.OwnNodeName ?? Environment.MachineName.Split('.')[0].ToLowerInvariant();
            fullName ??= JoinRequest.LocalFqdn();
            var pageSettings = new PageCertificateOffer().Settings(parsed.GetValue(pageCertificate));
            if (parsed.GetValue(join) is { } from)
            {
                if (from == "-" && new Option[] { address, fqdn }.Any(option => parsed.GetResult(option) is not null))
                    throw new FormatException("With '--join -', give --address and --fqdn to 'akkaha setup --invite'.");
                if (parsed.GetResult(alerts) is not null)
                    throw new FormatException("A node that joins gets the cluster's alerts. See: akkaha config edit");
                if (parsed.GetResult(heartbeat) is not null)
                    throw new FormatException("A node that joins gets the cluster's heartbeat. Omit --heartbeat.");
                var invitation = from == "-"
                    ? await Console.In.ReadToEndAsync(stop).ConfigureAwait(false)
                    : await RequestInvitation(from, Request(own), stop).ConfigureAwait(false);
                Accept(files, Invitation.Read(invitation));
                return await Finish(parsed.GetValue(start), [], stop).ConfigureAwait(false);
            }

            var answers = new SetupAnswers
            {
                Nodes = SetupAnswers.Addresses(
                    platform is not null ? parsed.GetValue(nodes) ?? [] : Given(
                        parsed, nodes, "Node names and addresses (pve1=10.0.0.1, pve2=10.0.0.2, pve3=10.0.0.3):"),
                    nodes.Name),
                Arbiter = parsed.GetValue(arbiter) is { } voter ? Commands.Input.Node(voter) : null,
                Driver = driver,
                Storages = platform is not null
                    ? SetupAnswers.StorageLocations(parsed.GetValue(storages) ?? [], storages.Name)
                    : await SetupStorages.Choose(parsed.GetValue(storages) ?? []).ConfigureAwait(false),
                Bmcs = SetupAnswers.Addresses(
                    Given(parsed, bmcOption, "BMC addresses (pve1=10.0.1.1, …), empty for none:"), bmcOption.Name),
                BmcUser = parsed.GetValue(user)!,
                AcceptsSoftdog = (parsed.GetValue(softdog) || platform is { HasOnlySoftdog: true })
                    && AcceptsSoftdog(parsed.GetValue(softdog)),
            };
            if (platform is not null)
            {
                answers = answers.CompletedBy(platform);
                Console.WriteLine($"Nodes: {string.Join(", ", answers.Nodes.Select(node => $"{node.Key}={node.Value}"))}");
                var found = string.Join(", ", answers.PlatformStorages.Keys.DefaultIfEmpty("none"));
                Console.WriteLine($"Storages from {platform.Title}: {found}");
            }

            var disk = await SetupSan.ChooseHeartbeatAsync(parsed.GetValue(heartbeat), answers).ConfigureAwait(false);
            answers = answers with { HeartbeatDisk = disk };
            var secret = answers.Bmcs.IsEmpty ? null
                : parsed.GetValue(password) is { } file ? SecretFile.Read(file.FullName)
                : Secret($"BMC password for {answers.BmcUser}:", password.Name);
            var alertQuestion = "Send alerts to (mail addresses or a webhook's URL), empty for "
                + (platform is null ? "none:" : $"{platform.Title}'s notifications:");
            answers = answers.WithAlerts(Given(parsed, alerts, alertQuestion));
            var founder = Commands.Input.Node(own);
            await CreateCluster(files, answers, founder, secret, fullName).ConfigureAwait(false);
            var joinSteps = answers.Nodes.Keys.Where(n => n != founder)
                .Select(n => $"on {n}:  akkaha setup --join {founder}");
            return await Finish(parsed.GetValue(start), joinSteps, stop).ConfigureAwait(false);

            JoinRequest Request(string typed)
            {
                var node = Commands.Input.Node(typed);
                var given = (parsed.GetValue(bmcOption) ?? [])
                    .Select(bmc => bmc.Length == 0 || bmc.Contains('=', StringComparison.Ordinal) ? bmc : $"{node}={bmc}");
                var bmcs = SetupAnswers.Addresses(given, bmcOption.Name);
                if (!bmcs.IsEmpty && !bmcs.ContainsKey(node))
                    throw new FormatException($"--bmc does not name {node}, the node that joins.");
                var host = JoinRequest.HostName(parsed.GetValue(address), address.Name);
                return new(node, host, fullName, bmcs.GetValueOrDefault(node), parsed.GetValue(arbiter) == node.Value);
            }

            async Task<int> Finish(bool? starts, IEnumerable<string> next, CancellationToken stopping)
            {
                await File.AppendAllTextAsync(files.Node, pageSettings, stopping).ConfigureAwait(false);
                await EachDriver(files, (setup, host) => setup.PrepareAsync(host)).ConfigureAwait(false);
                // The result is ignored: the files stay, and the operator can fix the problems there.
                await check(new FileInfo(files.Node)).ConfigureAwait(false);
                await EachDriver(files, (setup, host) => setup.FinishAsync(host, stopping)).ConfigureAwait(false);
                var settings = SettingsReader.ReadFile(files.Node);
                foreach (var line in parsed.GetValue(join) is null ? ToleranceCheck.TradeOff(settings) : [])
                    Console.WriteLine(line);
                var san = await SanCheck.RunAsync(settings).ConfigureAwait(false);
                foreach (var finding in StorageFailoverCheck.Run(settings).Concat(san))
                    Console.WriteLine(finding.Text);
                await new FirstStart(files.Node, SystemClock.Instance).Run(starts, next, stopping).ConfigureAwait(false);
                return ExitCodes.Ok;
            }
        }));
        return command;
    }

    private static async Task EachDriver(SetupFiles files, Func<DriverSetup, SetupHost, Task> step)
    {
        // A configuration in another directory is not the one that this host's service runs.
        if (files.Node != NodeOption.DefaultFile)
            return;
        var settings = SettingsReader.ReadFile(files.Node);
        foreach (var driver in settings.OwnDrivers)
            await step(driver.Setup, settings.SetupHost()).ConfigureAwait(false);
    }

    private static bool AcceptsSoftdog(bool isGiven)
    {
        Console.WriteLine(SoftdogRisk);
        const string Question = "Fail over on softdog's timeout, as Proxmox does?";
        if (isGiven || (Terminal.CanAsk && AnsiConsole.Confirm(Question, false)))
            return true;
        Console.WriteLine("softdog is not used. To accept it: --softdog, or akkaha.watchdog.proves-with-softdog = on");
        return false;
    }

    /// <summary>Sets up the first node, with the authority that issues the certificates of all nodes.</summary>
    private static async Task CreateCluster(
        SetupFiles files, SetupAnswers answers, NodeName own, string? bmcPassword, string? fqdn)
    {
        if (!answers.Nodes.TryGetValue(own, out var address))
        {
            throw new FormatException(
                $"{own} is not one of the nodes {string.Join(", ", answers.Nodes.Keys)}. "
                + "Specify this host's node name with --name.");
        }
        if (answers.Arbiter is { } arbiter && !answers.Nodes.ContainsKey(arbiter))
        {
            throw new FormatException(
                $"--arbiter: unknown node {arbiter}; expected one of {string.Join(", ", answers.Nodes.Keys)}.");
        }
        if (answers.Bmcs.Keys.Except(answers.Nodes.Keys).ToList() is [var unknown, ..])
        {
            throw new FormatException(
                $"--bmc: unknown node {unknown}; expected one of {string.Join(", ", answers.Nodes.Keys)}.");
        }
        var bmcs = await Task.WhenAll(answers.Bmcs.Select(
            bmc => SetupBmc.Detect(bmc.Key, bmc.Value, answers.BmcUser, bmcPassword!, files.BmcPassword)))
            .ConfigureAwait(false);
        if (answers.HeartbeatDisk is { } disk)
            await SetupSan.PrepareHeartbeatAsync(disk, answers).ConfigureAwait(false);
        files.CreateDirectories();
        var authority = Authority(files);
        authority.Create("AkkaHa cluster", AuthorityValidity);
        File.Copy(authority.CertificateFile, files.Authority);
        authority.Issue(own.Value, Names(own.Value, address, fqdn), files.Certificate(own), null, NodeValidity);
        if (bmcPassword is not null)
            SecretFile.Write(files.BmcPassword, Encoding.UTF8.GetBytes(bmcPassword));
        var adminPassword = RandomNumberGenerator.GetHexString(16, lowercase: true);
        SecretFile.Write(files.Users, Encoding.UTF8.GetBytes($"admin admin {PasswordHash.Of(adminPassword)}\n"));
        SecretFile.Write(files.Cluster, Encoding.UTF8.GetBytes(files.ClusterText(answers, bmcs)));
        var nodeText = files.NodeText(own, address, HostFacts.MemoryMib() ?? 2048, HostFacts.HasKvm);
        SecretFile.Write(files.Node, Encoding.UTF8.GetBytes(nodeText));
        var page = HostText.WithPort(address, SetupAnswers.ApiPort);
        await Console.Out.WriteLineAsync($"Web page: https://{page}/; sign in as admin with {adminPassword}")
            .ConfigureAwait(false);
        await Console.Out.WriteLineAsync($"Hypervisor: {answers.Driver.Name}").ConfigureAwait(false);
        foreach (var bmc in bmcs)
            bmc.Print(Console.Out);
        foreach (var warning in answers.Warnings())
            await Console.Out.WriteLineAsync($"!!  {warning}").ConfigureAwait(false);
    }

    private static async Task<int> Invite(SetupFiles files, JoinRequest request)
    {
        var settings = SettingsReader.ReadFile(files.Node);
        var invitee = request.Node;
        if (!Authority(files).Exists)
        {
            throw new InvalidOperationException(
                "The key of the cluster's certificate authority is not on this node. "
                + "Use the node that has it (by default, the one that created the cluster), "
                + $"or restore the directory {AuthorityDirectory(files)}. "
                + "If the key is lost, create a new authority (certificates.md, 'Replacing the authority').");
        }

        if (!settings.Nodes.TryGetValue(invitee, out var peer))
        {
            await request.AddTo(settings).ConfigureAwait(false);
            peer = SettingsReader.ReadFile(files.Node).Nodes[invitee];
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
            Authority(files).Issue(invitee.Value, Names(invitee.Value, peer.Host, request.Fqdn), issued, null, NodeValidity);
            string[] shared =
            [
                files.Cluster, files.Authority,
                .. Directory.GetFiles(files.Secrets)
                    .Where(file =>
                        Path.GetExtension(file) is not (".p12" or ".new" or Node.Reload.ConfigFiles.BackupSuffix)),
            ];
            var directory = Path.GetDirectoryName(files.Node)!;
            var all = shared.ToImmutableSortedDictionary(file => Path.GetRelativePath(directory, file), File.ReadAllBytes)
                .Add(
                    Path.GetRelativePath(directory, files.Certificate(invitee)),
                    await File.ReadAllBytesAsync(issued).ConfigureAwait(false));
            await Console.Out.WriteLineAsync(new Invitation(invitee, peer.Host, all).Write()).ConfigureAwait(false);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }

        return ExitCodes.Ok;
    }

    private static void Accept(SetupFiles files, Invitation invitation)
    {
        files.CreateDirectories();
        foreach (var (name, content) in invitation.Files)
            SecretFile.Write(Path.Combine(Path.GetDirectoryName(files.Node)!, name), content);
        var nodeText =
            files.NodeText(invitation.Node, invitation.Address, HostFacts.MemoryMib() ?? 2048, HostFacts.HasKvm);
        SecretFile.Write(files.Node, Encoding.UTF8.GetBytes(nodeText));
    }

    /// <summary>Requests an invitation over SSH. <c>ssh</c> itself prompts for a password on the terminal.</summary>
    private static async Task<string> RequestInvitation(string host, JoinRequest request, CancellationToken stop)
    {
        var addressed = request with { Address = request.Address ?? JoinRequest.LocalAddressToward(host) };
        var invite = string.Join(' ', addressed.RemoteArguments());
        string[] arguments = ["--", $"root@{HostText.Bare(host)}", "akkaha", "setup", invite];
        return await TerminalTool.OutputAsync("ssh", arguments, stop).ConfigureAwait(false)
            ?? throw new InvalidOperationException(
                $"{host} returned no invitation. Fix the error above and try again. If SSH is unavailable, run on {host}: "
                + $"akkaha setup {invite} > FILE; copy the file here, and run: akkaha setup --join - < FILE");
    }

    private static string[] Names(params string?[] names) => [.. names.OfType<string>().Distinct()];

    private static string AuthorityDirectory(SetupFiles files) => Path.Combine(Path.GetDirectoryName(files.Node)!, "authority");

    private static CertificateAuthority Authority(SetupFiles files) => new(AuthorityDirectory(files), SystemClock.Instance);

    private static IEnumerable<string> Given(ParseResult parsed, Option<string[]> option, string question) =>
        parsed.GetValue(option) is { Length: > 0 } given ? given
        : Terminal.CanAsk ? [AnsiConsole.Prompt(new TextPrompt<string>(question).AllowEmpty())]
        : [];

    private static string Secret(string question, string option) =>
        Terminal.CanAsk
            ? Terminal.AskSecret(question)
            : throw new FormatException($"The BMC password is missing. Specify {option}.");
}
