using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>The result of <c>akkaha add --all</c>: one table, and below it each remark once.</summary>
internal sealed class AddedGuests
{
    private readonly Table _table = CommandRunner.Table("guest", "id", "node", "state", "can also run on");
    private readonly List<(string About, string Text)> _remarks = [];

    public void Add(string name, AddResource command, ReadinessReport? checks)
    {
        var id = command.Definition.Id;
        var others = checks?.Nodes.Where(node => node.Node != command.Node && !node.CannotRun.ContainsKey(id));
        var targets = others is null ? "not checked" : string.Join(", ", others.Select(node => node.Node));
        _table.AddText(name, $"{id}", $"{command.Node}", command.Requested.Word(), targets);
    }

    public void Remark(string name, IEnumerable<string> lines) => _remarks.AddRange(lines.Select(line => (name, line)));

    public void Write()
    {
        if (_table.Rows.Count > 0)
            AnsiConsole.Write(_table);
        foreach (var same in _remarks.GroupBy(remark => remark.Text, remark => remark.About))
            Console.WriteLine(Printable.Line($"{string.Join(", ", same)}: {same.Key}"));
    }
}
