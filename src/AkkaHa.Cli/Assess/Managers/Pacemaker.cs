using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>Pacemaker with VirtualDomain resources.</summary>
internal sealed class Pacemaker : IPresentManager
{
    public const string Name = "pacemaker";

    // The keys of what a host has read. A guest's file has its path as its key.
    public const string CibText = "cib";
    public const string CorosyncText = "corosync";
    public const string QuorumText = "quorum";
    public const string SbdText = "sbd";
    public const string SbdHeaderText = "sbd-header";

    private const string CorosyncFile = "/etc/corosync/corosync.conf";

    public string Kind => Name;

    public string Title => "Pacemaker";

    public async Task<Dictionary<string, string>?> ReadAsync(IToolRunner tools)
    {
        var isMasked = new FileInfo("/etc/systemd/system/pacemaker.service").LinkTarget == "/dev/null";
        if (isMasked || !File.Exists(Cib.File) || !File.Exists(CorosyncFile))
            return null;
        Task<string> Output(string script, params string[] arguments) =>
            HostCommand.OutputAsync(tools, "sh", ["-c", script, "-", .. arguments]);
        var texts = new Dictionary<string, string>
        {
            [CorosyncText] = await File.ReadAllTextAsync(CorosyncFile).ConfigureAwait(false),
            [QuorumText] = await Output("corosync-quorumtool -s").ConfigureAwait(false),
            [CibText] = await Output($"{Cib.Query} || cat {Cib.File}").ConfigureAwait(false),
        };
        if (ProcessStat.ReadAll().Any(process => process.Name == "sbd") && SbdSettings.OfThisHost() is { } sbd)
        {
            texts[SbdText] = sbd;
            if (new SbdSettings(sbd).Disk is { } disk)
                texts[SbdHeaderText] = await Output("sbd -d \"$1\" dump", disk).ConfigureAwait(false);
        }

        // In a process of their own, because the files are often on a share, which may hang.
        var paths = Cib.Parse(texts[CibText]).Guests.Select(guest => guest.ConfigFile).Distinct().ToList();
        var files = (await Output(DomainFile.Script(paths)).ConfigureAwait(false)).Split('\0');
        foreach (var (path, text) in paths.Zip(files).Where(file => file.First.StartsWith('/')))
            texts[path] = text;
        return texts;
    }

    // Corosync may know its nodes only by address, or, with multicast, not at all.
    public IEnumerable<Member> Members(HostSurvey host)
    {
        var links = new Corosync(host.Texts[CorosyncText]).Nodes;
        return Cib.Parse(host.Texts[CibText]).Nodes.Select(node => new Member(
            AssessedHost.NameOf(node.Name), links.Find(each => $"{each.Id}" == node.Id)?.Links[0] ?? node.Name));
    }

    public IManagerRules RulesFor(AssessedCluster cluster) =>
        new PacemakerRules(cluster, new PacemakerScheduler(new ToolRunner(SystemClock.Instance)).Run);
}
