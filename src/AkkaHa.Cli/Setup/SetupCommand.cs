using System.CommandLine;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// <c>akkaha setup</c>: configures the first node of a cluster, or with <c>--join</c> another one. It asks all its
/// questions before it writes anything.
/// </summary>
internal sealed class SetupCommand(
    SetupOptions options, ParseResult parsed, Func<FileInfo, Task<int>> check, CancellationToken stop)
{
    private readonly SetupFiles _files = new(parsed.GetValue(options.Directory)!.FullName);
    private readonly Questions? _questions = Terminal.CanAsk ? new(stop) : null;

    private string? GivenFqdn => JoinRequest.HostName(parsed.GetValue(options.Fqdn), options.Fqdn.Name);

    public static Command Create(Func<FileInfo, Task<int>> check)
    {
        var options = new SetupOptions();
        var command = new Command(
            "setup", "Create a cluster, or join one. Prompts for missing values, and reports unmet requirements.");
        Array.ForEach(options.All, command.Options.Add);
        command.SetAction((parsed, stop) => CommandRunner.Run(new SetupCommand(options, parsed, check, stop).RunAsync));
        return command;
    }

    private async Task<int> RunAsync()
    {
        if (IsGiven(options.IsOff) && !IsGiven(options.Replace))
            throw new FormatException("--i-know-it-is-off is for --replace.");
        if (parsed.GetValue(options.Invite) is { } invitee)
            return await new ClusterFiles(_files).InviteAsync(Request(invitee, GivenFqdn)).ConfigureAwait(false);
        Option[] ofDevices = [options.Bmcs, options.BmcUser, options.BmcPassword, options.Directory];
        if (File.Exists(_files.Node) && IsGiven(options.Bmcs) && !options.All.Except(ofDevices).Any(IsGiven))
        {
            return await new FenceDeviceAddition(_files, new(options, parsed, _questions, stop))
                .RunAsync(parsed.GetValue(options.Bmcs)!, options.Bmcs.Name, stop).ConfigureAwait(false);
        }

        if (File.Exists(_files.Node))
        {
            throw new InvalidOperationException(
                $"{_files.Node} already exists and was not changed. Edit it, or remove it to start over.");
        }

        if (IsGiven(options.Replace) && !IsGiven(options.Join))
            throw new FormatException("--replace needs a node that is up: akkaha setup --join NODE --replace");
        var driver = parsed.GetValue(options.Hypervisor) is { } chosen
            ? Plugins.BuiltIn.Driver(chosen)
            : SetupOptions.Drivers.FindLast(each => each.Setup.IsPresent)!;
        var own = parsed.GetValue(options.Name) ?? (driver.Setup as IClusterPlatform)?.OwnNodeName
            ?? Environment.MachineName.Split('.')[0].ToLowerInvariant();
        var invitation = parsed.GetValue(options.Join) is { } from
            ? await InvitationAsync(from, own, driver).ConfigureAwait(false)
            : await AskForInvitationAsync(own, driver).ConfigureAwait(false);
        return invitation is null
            ? await CreateAsync(Commands.Input.Node(own), driver).ConfigureAwait(false)
            : await JoinAsync(invitation).ConfigureAwait(false);
    }

    private async Task<int> CreateAsync(NodeName own, DriverType driver)
    {
        var interview = new SetupInterview(options, parsed, _files, own, _questions, stop);
        var (answers, bmcs, password) = await interview.RunAsync(driver).ConfigureAwait(false);
        var (page, starts) = await AskLastQuestionsAsync().ConfigureAwait(false);
        if (answers.HeartbeatDisk is { } disk)
            await SetupSan.PrepareHeartbeatAsync(disk, answers).ConfigureAwait(false);
        var watchdog = await answers.Watchdog.PrepareAsync(_files).ConfigureAwait(false);
        new ClusterFiles(_files).Create(
            answers, own, bmcs, password, GivenFqdn ?? JoinRequest.LocalFqdn(), watchdog + page);
        Console.WriteLine($"Hypervisor: {driver.Name}");
        foreach (var bmc in bmcs)
            bmc.Print(Console.Out);
        foreach (var warning in answers.Warnings(own))
            Console.WriteLine($"!!  {warning}");
        var storages = SettingsReader.ReadFile(_files.Node).Storages.Values.Select(storage => storage.Definition);
        if (!await ForeignClaims.ClearAsync(storages, _questions).ConfigureAwait(false) && starts)
        {
            throw new OperatorException(
                $"The daemon was not started. {_files.Node} is complete. Once no other cluster claims the disks: "
                + FirstStart.Service);
        }

        return await FinishAsync(starts, answers.JoinSteps(own)).ConfigureAwait(false);
    }

    private async Task<int> JoinAsync(Invitation invitation)
    {
        var files = new ClusterFiles(_files);
        var choice = files.Preview(invitation) is { } settings
            ? await SetupWatchdog.ChooseForJoinAsync(settings, invitation.Watchdog, options, parsed, _files, _questions)
                .ConfigureAwait(false)
            : SetupWatchdog.None;
        var (page, starts) = await AskLastQuestionsAsync(invitation.ServesPlatformCertificate).ConfigureAwait(false);
        var watchdog = await choice.PrepareAsync(_files).ConfigureAwait(false);
        files.Accept(invitation, watchdog + choice.Acceptances("akkaha.") + page);
        return await FinishAsync(starts, []).ConfigureAwait(false);
    }

    /// <summary>Asks whether to join a cluster, unless the options describe a new one. Null for a new one.</summary>
    private async Task<Invitation?> AskForInvitationAsync(string own, DriverType driver)
    {
        Option[] ofNewCluster = [options.Nodes, options.Arbiter, options.Storages, options.Bmcs, options.Alerts, options.Heartbeat];
        if (_questions is null || ofNewCluster.Any(IsGiven))
            return null;
        while (true)
        {
            const string Question = "Create a new cluster, or join one? Type 'new', or the address of one of its nodes";
            var from = await _questions.AskAsync(Question, typed => JoinRequest.HostName(typed, "That answer")!, "new")
                .ConfigureAwait(false);
            if (from.Equals("new", StringComparison.OrdinalIgnoreCase))
                return null;
            try
            {
                return await InvitationAsync(from, own, driver).ConfigureAwait(false);
            }
            catch (Exception e) when (e is InvalidOperationException or FormatException)
            {
                stop.ThrowIfCancellationRequested();
                Console.WriteLine($"!!  {e.Message}");
            }
        }
    }

    private async Task<Invitation> InvitationAsync(string from, string own, DriverType driver)
    {
        if (from == "-" && (IsGiven(options.Address) || IsGiven(options.Fqdn) || IsGiven(options.Replace)))
            throw new FormatException("With '--join -', give --address, --fqdn and --replace to 'akkaha setup --invite'.");
        if (IsGiven(options.Alerts))
            throw new FormatException("A node that joins gets the cluster's alerts. See: akkaha config edit");
        if (IsGiven(options.Heartbeat))
            throw new FormatException("A node that joins gets the cluster's heartbeat. Omit --heartbeat.");
        return Invitation.Read(from == "-"
            ? await Console.In.ReadToEndAsync(stop).ConfigureAwait(false)
            : await Request(own, GivenFqdn ?? JoinRequest.LocalFqdn())
                .SendAsync(from, driver.Setup as IClusterPlatform, _questions, stop).ConfigureAwait(false));
    }

    private JoinRequest Request(string typed, string? fqdn)
    {
        var node = Commands.Input.Node(typed);
        var given = (parsed.GetValue(options.Bmcs) ?? [])
            .Select(bmc => bmc.Length == 0 || bmc.Contains('=', StringComparison.Ordinal) ? bmc : $"{node}={bmc}");
        var bmcs = SetupAnswers.Addresses(given, options.Bmcs.Name);
        if (!bmcs.IsEmpty && !bmcs.ContainsKey(node))
            throw new FormatException($"--bmc does not name {node}, the node that joins.");
        var host = JoinRequest.HostName(parsed.GetValue(options.Address), options.Address.Name);
        return new(node, host, fqdn, bmcs.GetValueOrDefault(node), parsed.GetValue(options.Arbiter) == node.Value)
        {
            Replaces = parsed.GetValue(options.Replace),
            IsOldMachineOff = parsed.GetValue(options.IsOff),
        };
    }

    private async Task<(string PageSettings, bool Starts)> AskLastQuestionsAsync(bool? inviterServes = null)
    {
        var page = await new PageCertificateOffer { InviterServes = inviterServes }
            .SettingsAsync(parsed.GetValue(options.PageCertificate), _questions).ConfigureAwait(false);
        // The one exception to the default answers: a script may go on to edit the files before it starts the daemon.
        var starts = parsed.GetValue(options.Start) ?? (_questions is not null && FirstStart.HasSystemd
            && await _questions.ConfirmAsync("Start the daemon now, and at each boot?", true).ConfigureAwait(false));
        stop.ThrowIfCancellationRequested();
        return (page, starts);
    }

    private async Task<int> FinishAsync(bool starts, IEnumerable<string> next)
    {
        await HostPreparation.RunAsync(_files.Node, stop).ConfigureAwait(false);
        // The result is ignored: the files stay, and the operator can fix the problems there.
        await check(new FileInfo(_files.Node)).ConfigureAwait(false);
        try
        {
            var settings = SettingsReader.ReadFile(_files.Node);
            foreach (var driver in settings.OwnDrivers.Where(_ => _files.IsOfThisHost))
                await driver.Setup.TestAsync(settings.SetupHost(), stop).ConfigureAwait(false);
            var san = await SanCheck.RunAsync(settings).ConfigureAwait(false);
            foreach (var finding in StorageFailoverCheck.Run(settings).Concat(san))
                Console.WriteLine(finding.Text);
            var isDone = await new FirstStart(_files.Node, _questions, SystemClock.Instance).Run(starts, next, stop)
                .ConfigureAwait(false);
            return isDone ? ExitCodes.Ok : ExitCodes.Failed;
        }
        catch (OperationCanceledException)
        {
            throw new OperatorException(
                $"\nInterrupted. {_files.Node} is complete. To continue: {FirstStart.Service}; akkaha doctor");
        }
    }

    private bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };
}
