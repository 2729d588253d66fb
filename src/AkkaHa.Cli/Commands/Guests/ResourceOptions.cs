using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Node.GuestProperties;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>The options that define a guest in <c>add</c> and <c>set</c>. Omitted ones change nothing.</summary>
internal sealed class ResourceOptions
{
    private readonly Option<string[]> _disk = new("--disk")
    {
        Description = "STORAGE:PATH of an existing disk on shared storage; repeatable. "
            + "Its format is raw unless the name ends in .qcow2 or .vmdk.",
    };

    private readonly Option<FileInfo?> _from = new("--from")
    {
        Description = "A HOCON file that defines the guest: name = web, memory = 2GiB, "
            + "disks { a { storage = nfs, path = /mnt/vm/web.qcow2 } }, nics { net0 { bridge = vmbr0 } }.",
    };

    private readonly List<(Option<string?> Option, GuestOption Property)> _properties =
    [
        .. GuestPropertyTable.All.Select(property => property.Option).OfType<GuestOption>()
            .Append(new("--after", "Comma-separated guests that must be ready before it starts, or none.", After))
            .Select(property => (new Option<string?>(property.Name) { Description = property.Help }, property)),
    ];

    private readonly HealthOptions _health = new();

    private IEnumerable<Option> All => [_from, _disk, .. _properties.Select(each => each.Option), .. _health.All];

    public void AddTo(Command command)
    {
        foreach (var option in All)
            command.Options.Add(option);
    }

    public bool AreGiven(ParseResult parsed) => Given(parsed).Any();

    public bool ChangesDisks(ParseResult parsed) => Given(parsed).Any(option => option == _disk || option == _from);

    public bool ChangesPlacement(ParseResult parsed) => Given(parsed).Any(option => option.Name is "--group" or "--failback");

    public Func<ResourceDefinition, ResourceDefinition> Read(ParseResult parsed)
    {
        var ofFile = parsed.GetValue(_from) is { } file ? GuestReader.ReadFile(file.FullName) : null;
        return guest => Apply(parsed, ofFile?.Invoke(guest) ?? guest);
    }

    private IEnumerable<Option> Given(ParseResult parsed) => All.Where(o => parsed.GetResult(o) is { Implicit: false });

    private ResourceDefinition Apply(ParseResult parsed, ResourceDefinition guest)
    {
        foreach (var (option, property) in _properties)
            guest = parsed.GetValue(option) is { } text ? property.Apply(guest, text) : guest;
        return guest with
        {
            Disks = parsed.GetValue(_disk) is { Length: > 0 } disks ? [.. disks.Select(Input.Disk)] : guest.Disks,
            Health = _health.Apply(parsed, guest.Health),
        };
    }

    // Not in the table, because resolving a guest's name needs the command's connection.
    private static ResourceDefinition After(ResourceDefinition guest, string text) =>
        guest with { After = text == OptionValues.None ? [] : [.. text.Split(',').Select(Input.Resource)] };
}
