using System.CommandLine;
using System.Globalization;
using AkkaHa.Cli.Setup;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha state backup | restore | verify</c>: the state log of one node as a file.</summary>
internal static class StateCommand
{
    public static Command Create() =>
        new("state", "Back up, verify or restore the cluster's state log.") { Backup(), Restore(), Verify() };

    private static Command Backup()
    {
        var config = Config();
        var target = new Argument<string>("file")
        {
            Description = "A new file, or a directory in which to create a timestamped file.",
        };
        var secrets = new Option<bool>("--secrets")
        {
            Description = "Include the passwords, this node's certificate and the authority's key, unencrypted. "
                + "A restore onto an empty host needs them.",
        };
        const string Description = "Back up the guest definitions, rules, voters and configuration, and verify the "
            + "backup. Works while the node is running. Guest disks are not included.";
        var command = new Command("backup", Description) { target, config, secrets };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            var settings = SettingsReader.ReadFile(parsed.GetValue(config)!.FullName);
            var typed = parsed.GetValue(target)!;
            var file = BackupFile(typed, SystemClock.Instance.GetUtcNow());
            var files = ConfigBackup.Collect(settings, parsed.GetValue(secrets));
            var content = await StateStore.BackUp(settings.DataDirectory, Path.GetFullPath(file), settings.Node, files)
                .ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            if (file != typed)
                await Console.Out.WriteLineAsync($"written to {file}").ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    /// <summary>
    /// The backup's path. A directory gets a new timestamped file, so that the same command can run every night.
    /// </summary>
    /// <exception cref="FormatException">
    /// The directory does not exist. It is not created, since a mount may be missing.
    /// </exception>
    internal static string BackupFile(string typed, DateTimeOffset now) =>
        Directory.Exists(typed)
            ? Path.Combine(typed, string.Create(CultureInfo.InvariantCulture, $"akkaha-{now:yyyyMMdd-HHmmss}.db"))
            : Path.EndsInDirectorySeparator(typed)
                ? throw new FormatException($"The directory {typed} does not exist. Create or mount it first.")
                : typed;

    private static Command Restore()
    {
        var (file, config) = (File(), Config());
        var lost = new Option<bool>("--all-newer-are-lost")
        {
            Description = "Confirm that no voter has a newer state. Changes made after the backup are lost. "
                + "If other voters still have them, a node that lost its journal recovers automatically.",
        };
        var disarm = new Option<bool>("--disarm")
        {
            Description = "Start the restored cluster disarmed, so that HA starts and stops nothing. "
                + "Repeat any changes made since the backup, then run 'akkaha arm'. '--disarm false' skips this.",
            DefaultValueFactory = _ => true,
        };
        var start = new Option<bool>("--start")
        {
            Description = "Then start the daemon, and continue disarmed without the other nodes, which must be off.",
        };
        var off = new Option<bool>("--i-know-it-is-off")
        {
            Description = "With --start: confirm that all other machines that were ever nodes of this cluster are off. "
                + "Otherwise fence devices must prove it.",
        };
        const string Description = "DANGEROUS: replace a stopped node's state log with a backup. "
            + "A host without a configuration also gets that.";
        var command = new Command("restore", Description) { file, config, lost, disarm, start, off };
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            if (!parsed.GetValue(lost))
            {
                throw new FormatException(
                    "A restore discards everything this replica acknowledged since the backup. "
                    + "If other voters are intact, remove this node's journal instead: it regains its vote "
                    + "automatically. Only if all newer replicas are lost, add --all-newer-are-lost.");
            }
            var (backup, nodeFile) = (parsed.GetValue(file)!.FullName, parsed.GetValue(config)!.FullName);
            var (starts, areOthersOff) = (parsed.GetValue(start), parsed.GetValue(off));
            if (starts && (nodeFile != NodeOption.DefaultFile || !FirstStart.HasSystemd))
                throw new FormatException($"--start needs systemd and {NodeOption.DefaultFile}. Omit it; the output has the steps.");
            if (areOthersOff && !starts)
                throw new FormatException("--i-know-it-is-off is for --start.");
            var settings = System.IO.File.Exists(nodeFile)
                ? SettingsReader.ReadFile(nodeFile)
                : await ConfigBackup.RestoreAsync(backup, nodeFile).ConfigureAwait(false);
            if (starts)
                await RestoredStart.CheckAsync(settings, backup, areOthersOff).ConfigureAwait(false);
            var disarms = starts || parsed.GetValue(disarm);
            var mayOthersVote = settings.Voters.Any(voter => voter != settings.Node);
            if (!mayOthersVote && await ForgottenVotersAsync(settings).ConfigureAwait(false) is { Count: > 0 } forgotten)
            {
                throw new StateException(
                    $"Nothing was restored: {string.Join(" and ", forgotten)} had a vote when {settings.Node} last "
                    + "held a lease, but not in the current configuration. "
                    + $"{settings.Node} would form a second cluster, and guests would run twice. "
                    + "Add them to akkaha.nodes with votes = 1. If they are intact, start the daemon; "
                    + "otherwise restore again.");
            }

            var (content, kept) = await StateStore.Restore(
                backup, settings.DataDirectory, settings.Node, SystemClock.Instance.GetUtcNow(), mayOthersVote, disarms)
                .ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            var voters = content.Replica.Configuration?.Voters.Keys ?? [];
            var others = NewGeneration.OffAfterRestore(settings.Node, [.. voters], settings.Voters);
            if (!starts && content.Replica is { Learns: not null, Configuration: not null })
            {
                var when = voters.Any(n => n != settings.Node)
                    ? "a majority of the other voters restores its vote and the newer entries automatically. "
                        + "Only if all of them are lost or also restored"
                    : "the backup cannot prove that it is still the only voter. "
                        + "If other voters exist, they restore its vote automatically. Only if there are none";
                await Console.Out.WriteLineAsync(
                    $"{settings.Node} has no vote after the restore: {when}: leave {string.Join(" and ", others)} "
                    + $"powered off, start {settings.Node} alone and run: "
                    + $"akkaha quorum expected 1 --dead {string.Join(',', others)}. "
                    + $"Keep the others off, or unplugged, until they can reach {settings.Node}. "
                    + "Then start them one at a time, and run for each: akkaha voter add NODE").ConfigureAwait(false);
            }
            else if (!mayOthersVote)
            {
                await Console.Out.WriteLineAsync(
                    $"{settings.Node} continues alone: the backup and the configuration list no other voter. "
                    + "If a voter was added since, guests can run twice. In that case, add it to akkaha.nodes with "
                    + "votes = 1, and restore again before you start the daemon.").ConfigureAwait(false);
            }

            var wanted = content.State.Resources.Values.Where(resource => resource.IsWanted)
                .Select(resource => resource.Id).ToList();
            if (wanted.Count > 0)
            {
                var advice = disarms
                    ? "The cluster starts disarmed. Run 'akkaha remove' for guests that now run outside the cluster, "
                        + "then 'akkaha arm'."
                    : "A guest that was moved out of the cluster would run twice. "
                        + $"To check first, restore again without '--disarm false' before you start {settings.Node}.";
                await Console.Out.WriteLineAsync(
                    "With this backup, the cluster starts these guests unless a node already runs them, even if they "
                    + $"were stopped or removed since: {string.Join(", ", wanted)}. {advice}").ConfigureAwait(false);
            }

            if (kept is not null)
                await Console.Out.WriteLineAsync($"the previous state log is kept as {kept}").ConfigureAwait(false);
            await HostPreparation.RunAsync(nodeFile, stop).ConfigureAwait(false);
            if (starts)
                await new RestoredStart(settings, areOthersOff, stop).RunAsync(content, [.. others]).ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    /// <summary>
    /// The other voters named by this boot's lease, if the journal no longer has a voter configuration.
    /// </summary>
    private static async Task<List<NodeName>> ForgottenVotersAsync(NodeSettings settings)
    {
        if (!System.IO.File.Exists(settings.BootIdFile))
            return [];
        var journal = await StateStore.ReadIfIntact(StateStore.JournalIn(settings.DataDirectory), settings.Node)
            .ConfigureAwait(false);
        if (journal is { Configuration: not null })
            return [];
        var boot = HostFacts.ReadBootId(settings.BootIdFile);
        var copy = new LeaseCopy(BootDirectory.Of(settings.DataDirectory, boot), SystemClock.Instance);
        var lease = new LeaseFile(settings.Hypervisor.RunDirectory, copy).Read(boot);
        return [.. lease.Grantor?.Voters.Remove(settings.Node) ?? []];
    }

    private static Command Verify()
    {
        var file = new Argument<FileInfo?>("file")
        {
            Description = "A backup or journal. Default: the node's own journal.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var config = new Option<FileInfo?>("--config") { Description = "The node's configuration file." };
        const string Description = "Verify a state log by replaying it, and print a summary.";
        var command = new Command("verify", Description) { file, config };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            var settings = parsed.GetValue(config) is { } path ? SettingsReader.ReadFile(path.FullName) : null;
            var checkedFile = parsed.GetValue(file)?.FullName ?? (settings is not null
                ? StateStore.JournalIn(settings.DataDirectory)
                : throw new FormatException("Specify a state log file, or --config FILE."));
            var content = await StateStore.Verify(checkedFile, settings?.Node ?? new NodeName("backup")).ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static Argument<FileInfo> File() => new("file") { Description = "The backup." };

    private static Option<FileInfo> Config() => ConfigOption.Create();
}
