using System.Xml;
using System.Xml.Linq;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>A question for Pacemaker's scheduler.</summary>
/// <param name="Cib">The cluster as it is.</param>
/// <param name="Failed">The nodes that fail. Their fencing is assumed to succeed.</param>
/// <param name="Bans">Where the start of a resource would fail.</param>
internal sealed record SchedulerInput(
    Cib Cib, IReadOnlyList<string> Failed, IReadOnlyList<(string Resource, string Node)> Bans);

/// <summary>Asks <c>crm_simulate</c> on this host. It works on a copy, and does not connect to the cluster.</summary>
internal sealed class PacemakerScheduler(IToolRunner tools)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>The node on which each resource would start; null if the scheduler gave no answer.</summary>
    public Dictionary<string, string>? Run(SchedulerInput input)
    {
        var copy = new XElement(input.Cib.Root);
        copy.Descendants("constraints").First().Add(input.Bans.Select((ban, index) => new XElement(
            "rsc_location", new XAttribute("id", $"akkaha-ban-{index}"), new XAttribute("rsc", ban.Resource),
            new XAttribute("node", ban.Node), new XAttribute("score", "-INFINITY"))));
        // This is what --node-fail does. With that option, the XML output of Pacemaker 3.0.0 lacks the actions.
        foreach (var state in copy.Elements("status").Elements("node_state"))
        {
            if (input.Failed.Contains((string?)state.Attribute("uname")))
                state.SetAttributeValue("in_ccm", "false");
        }

        // It writes its input, with the passwords, to a file.
        const string Script = """
            directory=$(mktemp -d -p /dev/shm) || exit
            trap 'rm -rf "$directory"' EXIT; trap exit HUP INT TERM
            CIB_shadow_dir=$directory timeout 15 crm_simulate --xml-pipe --run --output-as=xml
            """;
        var command = new ToolCommand("sh", ["-c", Script], Timeout) { Input = copy.ToString() };
        var result = tools.RunAsync(command).GetAwaiter().GetResult();
        return result.Succeeded ? Starts(result.Output) : null;
    }

    public static Dictionary<string, string>? Starts(string output)
    {
        try
        {
            var starts =
                from action in XDocument.Parse(output).Descendants("rsc_action").Select(CibValues.OfAttributes)
                let node = action["action"] switch { "start" => action["node"], "move" => action["dest"], _ => null }
                where node is not null && action.Flag("blocked") != true
                select (Resource: action["resource"]!.Split(':')[0], Node: node);
            return starts.DistinctBy(start => start.Resource).ToDictionary();
        }
        catch (XmlException)
        {
            return null;
        }
    }
}
