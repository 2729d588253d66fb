using AkkaHa.Devices.Drivers.Proxmox.Ha;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox.Ha;

/// <summary>
/// Rules are called r0, r1 and so on, and written as <c>KIND GUESTS NODES</c> with a digit for each guest. The nodes
/// are a, b and c.
/// </summary>
public sealed class RuleConflictsTests
{
    [Theory]
    [InlineData("apart 123|together 45|on 4 a,b|avoid 6 a,b", "")]
    [InlineData("apart 1234|apart 12", "r0")]
    [InlineData("on 12 a|on 2 b|on 3 c", "r0 r1")]
    [InlineData("avoid 1 a,b,c|avoid 2 a:1", "r0 r1")]
    [InlineData("apart 12|on 1 a:2,b:1|on 2 c|on 3 a:2,b:1", "r0 r1 r2")]
    [InlineData("apart 12|on 1 a|avoid 2 b,c", "r0 r1 r2")]
    [InlineData("together 12|together 23|apart 13|apart 14", "r0 r1 r2")]
    [InlineData("together 12|together 23|on 1 a|on 3 a,b", "r0 r1 r2 r3")]
    public void A_rule_that_Proxmox_would_drop_is_left_out_and_reported(string rules, string dropped)
    {
        var all = rules.Split('|').Select((rule, index) => (Name: $"r{index}", Words: rule.Split(' '))).ToList();
        var text = string.Concat(all.Select(rule => Section(rule.Name, rule.Words)));

        var config = HaParser.Parse(new(Rules: text), new(HasRules: true), "a", "b", "c");

        var kept = config.Groups.Keys.Select(name => name.Value).Concat(config.Rules.Keys.Select(name => name.Value));
        var missing = all.Select(rule => rule.Name).Except(kept).ToList();
        Assert.Equal(dropped, string.Join(' ', missing));
        Assert.Equal(missing.Count, config.Infeasible.Count);
    }

    private static string Section(string name, string[] words) =>
        $"{(words.Length > 2 ? HaParser.NodeRule : HaParser.ResourceRule)}: {name}\n"
        + $"\taffinity {(words[0] is "apart" or "avoid" ? "negative" : "positive")}\n"
        + $"\tresources {string.Join(',', words[1].Select(digit => $"vm:10{digit}"))}\n"
        + (words.Length > 2 ? $"\tnodes {words[2]}\n\n" : "\n");
}
