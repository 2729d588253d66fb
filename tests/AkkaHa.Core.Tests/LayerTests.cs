using AkkaHa.Core.Model;
using Mono.Cecil;

namespace AkkaHa.Core.Tests;

/// <summary>The core's directories form an ordered list of layers. Each may use only those before it.</summary>
public sealed class LayerTests
{
    private const string Core = "AkkaHa.Core";

    /// <summary>From the bottom up. docs/architecture.md describes each directory.</summary>
    private static readonly string[] Layers =
    [
        "Model", "Membership", "Log", "State", "Leases",
        "Decisions", "Decisions.Audit", "Decisions.Starts", "Decisions.Placement", "Decisions.Moves", "Decisions.Maintenance", "Decisions.Rules",
        "Decisions.Balancing", "Decisions.Storages", "Decisions.Failures", "Decisions.Lifecycle", "Decisions.Drills",
        "Decisions.Guard", "Decisions.Problems", "Decisions.Crm",
        "Node",
    ];

    [Fact]
    public void Every_type_uses_only_its_own_layer_and_those_below()
    {
        using var module = ModuleDefinition.ReadModule(typeof(NodeName).Assembly.Location);
        List<string> wrong =
        [
            .. from type in module.Types.Where(IsOfCore)
               from used in TypeUses.Of(type).Where(IsOfCore)
               where LayerOf(used) > LayerOf(type)
               select $"{Name(type)} uses {Name(used)}, which is in a layer above it. "
                   + $"Move what needs {used.Name} out of {type.Name} to {Folder(used)}, or {used.Name} down to {Folder(type)} if it needs nothing of its own layer.",
        ];

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    public void Every_directory_is_a_layer()
    {
        using var module = ModuleDefinition.ReadModule(typeof(NodeName).Assembly.Location);
        var folders = module.Types.Where(IsOfCore).Select(Layer).Distinct();

        Assert.Equal(Layers.Order(StringComparer.Ordinal), folders.Order(StringComparer.Ordinal));
    }

    private static bool IsOfCore(TypeReference type) => type.Namespace == Core || type.Namespace.StartsWith(Core + ".", StringComparison.Ordinal);

    private static int LayerOf(TypeReference type) => Array.IndexOf(Layers, Layer(type));

    // Only the directories below Decisions are layers of their own.
    private static string Layer(TypeReference type) => type.Namespace.Split('.') switch
    {
        [_, _, "Decisions", var layer, ..] => $"Decisions.{layer}",
        [_, _, var layer, ..] => layer,
        _ => "",
    };

    private static string Name(TypeReference type) => $"{Layer(type)}.{type.Name}";

    private static string Folder(TypeReference type) => $"src/{Core}/{Layer(type).Replace('.', '/')}";
}
