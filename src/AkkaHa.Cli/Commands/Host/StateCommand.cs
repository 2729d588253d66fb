using System.CommandLine;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary><c>akkaha state backup | restore | verify</c>: the state log of one node as a file.</summary>
internal static class StateCommand
{
    public static Command Create() => new("state", "Back up what the cluster knows of its guests and rules, and restore it.") { Backup(), Restore(), Verify() };

    private static Command Backup()
    {
        var config = Config();
        var target = new Argument<string>("file") { Description = "A new file; or a folder, where the file is named after the date and time." };
        var command = new Command("backup", "Write all guests, rules and votes that the cluster knows to a file, and check it. The node may run; disks of guests are not part of it.") { target, config };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            var settings = SettingsReader.ReadFile(parsed.GetValue(config)!.FullName);
            var typed = parsed.GetValue(target)!;
            var file = BackupFile(typed, SystemClock.Instance.GetUtcNow());
            var content = await StateStore.BackUp(settings.DataDirectory, Path.GetFullPath(file), settings.Node).ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            if (file != typed)
                await Console.Out.WriteLineAsync($"written to {file}").ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    /// <summary>Where a backup goes: each into a file of its own where a folder is named, so that the same line can be run every night.</summary>
    /// <exception cref="FormatException">The folder is not there. One that is not mounted is not made in its place.</exception>
    internal static string BackupFile(string typed, DateTimeOffset now) =>
        Directory.Exists(typed) ? Path.Combine(typed, string.Create(CultureInfo.InvariantCulture, $"akkaha-{now:yyyyMMdd-HHmmss}.db"))
        : Path.EndsInDirectorySeparator(typed) ? throw new FormatException($"There is no folder {typed}: make or mount it first.")
        : typed;

    private static Command Restore()
    {
        var (file, config) = (File(), Config());
        var lost = new Option<bool>("--all-newer-are-lost")
        {
            Description = "You know that no voter holds a newer state any more. What was committed after the backup is gone; while others hold it, a node that lost its journal is given its vote and all entries by itself.",
        };
        var disarm = new Option<bool>("--disarm")
        {
            Description = "A cluster that goes on with the backup begins disarmed. HA starts and stops nothing until you have corrected what has changed since, and typed 'akkaha arm'.",
        };
        var command = new Command("restore", "DANGEROUS: put a backup in the place of the state log of a node that is stopped.") { file, config, lost, disarm };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            if (!parsed.GetValue(lost))
                throw new FormatException("A restored replica has forgotten what it acknowledged since the backup. If other voters live, remove the journal of this node instead: it is given its vote back. Only if all newer replicas are lost: --all-newer-are-lost.");
            var settings = SettingsReader.ReadFile(parsed.GetValue(config)!.FullName);
            var mayOthersVote = settings.Voters.Any(voter => voter != settings.Node);
            if (!mayOthersVote && await ForgottenVotersAsync(settings).ConfigureAwait(false) is { Count: > 0 } forgotten)
            {
                throw new StateException($"Nothing was restored: {string.Join(" and ", forgotten)} had a vote when {settings.Node} last held a lease, and the settings give none. "
                    + $"{settings.Node} would go on alone beside their cluster, and guests would run twice. Name them under akkaha.nodes with votes = 1. If they live, start the daemon; else restore again.");
            }

            var (content, kept) = await StateStore.Restore(
                parsed.GetValue(file)!.FullName, settings.DataDirectory, settings.Node, SystemClock.Instance.GetUtcNow(),
                mayOthersVote, disarms: parsed.GetValue(disarm)).ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            if (content.Replica is { Learns: not null, Configuration: { } configuration })
            {
                var others = NewGeneration.OffAfterRestore(settings.Node, [.. configuration.Voters.Keys], settings.Voters);
                var when = configuration.Voters.Keys.Any(n => n != settings.Node)
                    ? "a majority of the others gives it one by itself, with all that is newer. Only if all of them are lost, or restored as well"
                    : "it cannot tell from the backup that it still is the only voter. If other nodes vote, they give it a vote by themselves. Only if none does";
                await Console.Out.WriteLineAsync($"{settings.Node} has no vote by it: {when}: "
                    + $"leave {string.Join(" and ", others)} switched off, start {settings.Node} alone and go on with it: "
                    + $"akkaha quorum expected 1 --dead {string.Join(',', others)}. Keep the others off, or unplugged, until {settings.Node} can be reached from there. "
                    + "Then start them one at a time, and give each its vote: akkaha voter add NODE").ConfigureAwait(false);
            }
            else if (!mayOthersVote)
            {
                await Console.Out.WriteLineAsync($"{settings.Node} goes on alone: the backup and the settings give no other node a vote. If another node has got one since, guests can run twice. "
                    + "Then name it under akkaha.nodes with votes = 1, and restore again before you start the daemon.").ConfigureAwait(false);
            }

            if (content.State.Resources.Values.Where(resource => resource.IsWanted).Select(resource => resource.Id).ToList() is { Count: > 0 } wanted)
            {
                var advice = parsed.GetValue(disarm)
                    ? "It is disarmed at first: 'akkaha remove' those that run on a host that is no node, then 'akkaha arm'."
                    : $"One that was moved to a host that is no node would run twice. To look first, restore again with --disarm before you start {settings.Node}.";
                await Console.Out.WriteLineAsync(
                    $"If the cluster goes on with this backup, it starts these guests unless a node runs them, also those that were stopped or removed since: {string.Join(", ", wanted)}. {advice}").ConfigureAwait(false);
            }

            if (kept is not null)
                await Console.Out.WriteLineAsync($"what was there before is kept as {kept}").ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    /// <summary>The other voters that the lease of this boot names, where the journal tells of none any more.</summary>
    private static async Task<List<NodeName>> ForgottenVotersAsync(NodeSettings settings)
    {
        if (!System.IO.File.Exists(settings.BootIdFile) || await StateStore.ReadIfSound(StateStore.JournalIn(settings.DataDirectory), settings.Node).ConfigureAwait(false) is { Configuration: not null })
            return [];
        var boot = HostFacts.ReadBootId(settings.BootIdFile);
        var lease = new LeaseFile(settings.Hypervisor.RunDirectory, new LeaseCopy(BootFolder.Of(settings.DataDirectory, boot), SystemClock.Instance)).Read(boot);
        return [.. lease.Grantor?.Voters.Remove(settings.Node) ?? []];
    }

    private static Command Verify()
    {
        var file = new Argument<FileInfo?>("file") { Description = "A backup or journal; the node's own journal if it is not given.", Arity = ArgumentArity.ZeroOrOne };
        var config = new Option<FileInfo?>("--config") { Description = "The node's HOCON file." };
        var command = new Command("verify", "Read a state log from the first event to the last, as a start would, and say what it holds.") { file, config };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            DotNetNeededException.ThrowIfNative();
            var settings = parsed.GetValue(config) is { } path ? SettingsReader.ReadFile(path.FullName) : null;
            var checkedFile = parsed.GetValue(file)?.FullName ?? (settings is not null
                ? StateStore.JournalIn(settings.DataDirectory)
                : throw new FormatException("Which state log? Give a file, or --config FILE."));
            var content = await StateStore.Verify(checkedFile, settings?.Node ?? new NodeName("backup")).ConfigureAwait(false);
            await Console.Out.WriteLineAsync(content.Describe()).ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static Argument<FileInfo> File() => new("file") { Description = "The backup." };

    private static Option<FileInfo> Config() => ConfigOption.Create();
}
