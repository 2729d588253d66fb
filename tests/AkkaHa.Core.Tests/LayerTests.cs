using AkkaHa.Core.Model;
using AkkaHa.TestSupport.Layers;

namespace AkkaHa.Core.Tests;

/// <summary>The core's directories form an ordered list of layers. Each may use only those before it.</summary>
public sealed class LayerTests
{
    /// <summary>From the bottom up. docs/architecture.md describes each directory.</summary>
    private static readonly string[] Layers =
    [
        "Model", "Membership", "Log", "State", "Leases",
        "Decisions", "Decisions.Audit", "Decisions.Starts", "Decisions.Placement", "Decisions.Moves", "Decisions.Maintenance", "Decisions.Rules",
        "Decisions.Balancing", "Decisions.Storages", "Decisions.Failures", "Decisions.Protection",
        "Decisions.Lifecycle", "Decisions.Drills", "Decisions.Guard", "Decisions.Problems", "Decisions.Crm",
        "Decisions.Following", "Node",
    ];

    private readonly ProjectTypes _types = new(typeof(NodeName));

    [Fact]
    public void Every_type_uses_only_its_own_layer_and_those_below() =>
        _types.AssertUses((type, used) => Array.IndexOf(Layers, Layer(used)) <= Array.IndexOf(Layers, Layer(type)));

    [Fact]
    public void Every_directory_is_a_layer() => Assert.Equal(
        Layers.Order(StringComparer.Ordinal), _types.All.Select(Layer).Distinct().Order(StringComparer.Ordinal));

    // Only the directories below Decisions are layers of their own.
    private static string Layer(ProjectType type) => type.Directories switch
    {
        ["Decisions", var layer, ..] => $"Decisions.{layer}",
        [var layer, ..] => layer,
        _ => "",
    };
}
