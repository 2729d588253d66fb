using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Placement;

/// <summary><c>akkaha affinity add | remove | list</c>: rules that keep guests together or apart.</summary>
internal static class AffinityCommands
{
    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Create() =>
        new("affinity", "Keep guests on different nodes, or together on one.") { Add(), Remove(), List() };

    private static Command Add()
    {
        var name = Name();
        var kind = new Argument<string>("kind") { Description = "together or apart." };
        var resources = new Argument<string[]>("resources")
        {
            Description = "Two or more guests: names, vm:N or ct:N.",
            Arity = ArgumentArity.OneOrMore,
        };
        var soft = new Option<bool>("--soft")
        {
            Description = "Ignore the rule when it would prevent a guest from running.",
        };
        var zones = new Option<bool>("--zones") { Description = "For apart: keep the guests in different zones." };
        const string Description = "Add an affinity rule. Guests that violate it are moved.";
        Option[] options = [soft, zones, OperatorCommand.DowntimeOption()];
        return OperatorCommand.Submitting("add", Description, [name, kind, resources], options, parsed =>
            new PutAffinity(new AffinityRule(
                new RuleName(parsed.GetValue(name)!), Kind(parsed.GetValue(kind)!), !parsed.GetValue(soft),
                [.. parsed.GetValue(resources)!.SelectMany(r => r.Split(',', StringSplitOptions.RemoveEmptyEntries))
                    .Select(Input.Resource)])
            {
                ByZone = parsed.GetValue(zones),
            }));
    }

    private static Command Remove()
    {
        var name = Name();
        return OperatorCommand.Submitting(
            "remove", "Remove a rule.", [name], [], parsed => new RemoveAffinity(new RuleName(parsed.GetValue(name)!)));
    }

    private static Command List() => OperatorCommand.Create(
        "list", "List the affinity rules.", [], [_json], parsed => async (client, endpoint, _) =>
        {
            var reply = await client.Resources(endpoint, null).ConfigureAwait(false);
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write(StatusAnswers.Rules(reply)).ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table("rule", "strict", "kind", "resources");
            foreach (var rule in reply.Rules)
            {
                table.AddText(
                    rule.Name.Value, rule.Strict ? "strict" : "soft",
                    rule.Kind == AffinityKind.Together ? "together" : rule.ByZone ? "apart by zone" : "apart",
                    string.Join(' ', rule.Resources));
            }

            AnsiConsole.Write(table);
            return ExitCodes.Ok;
        });

    private static Argument<string> Name() => new("name") { Description = "The name of the rule." };

    private static AffinityKind Kind(string text) => text switch
    {
        // Proxmox calls them positive and negative.
        "together" or "positive" => AffinityKind.Together,
        "apart" or "separate" or "negative" => AffinityKind.Apart,
        _ => throw new FormatException(
            $"Invalid affinity '{text}': expected together or apart after the rule's name, such as: "
            + "akkaha affinity add web-apart apart vm:100 vm:101"),
    };
}
