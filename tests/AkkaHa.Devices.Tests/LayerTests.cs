using AkkaHa.Devices.Hypervisors;
using AkkaHa.TestSupport.Layers;

namespace AkkaHa.Devices.Tests;

/// <summary>The directories of Devices form an ordered list of layers. Each may use only those before it.</summary>
[Trait("Tier", "Quick")]
public sealed class LayerTests
{
    /// <summary>From the bottom up, after the project's own directory. docs/architecture.md describes each.</summary>
    private static readonly string[] Layers =
        ["", "Linux", "Events", "Storage", "Inventory", "Fencing", "Drills", "Host", "Drivers"];

    private readonly ProjectTypes _types = new(typeof(IHypervisor));

    [Fact]
    public void Every_type_uses_only_its_own_layer_and_those_below() =>
        _types.AssertUses((type, used) => Array.IndexOf(Layers, Layer(used)) <= Array.IndexOf(Layers, Layer(type)));

    [Fact]
    public void No_driver_uses_another() => _types.AssertUses((type, used) =>
        type.Directories is not ["Drivers", var driver, ..]
        || Layer(used) != "Drivers"
        || used.Directories.ElementAtOrDefault(1) == driver);

    [Fact]
    public void Every_directory_is_a_layer() => Assert.Equal(
        Layers.Order(StringComparer.Ordinal), _types.All.Select(Layer).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void Namespaces_follow_the_directories_except_in_files_with_a_public_type()
    {
        var exported = typeof(IHypervisor).Assembly.GetExportedTypes().Select(type => type.Name).ToHashSet();

        Assert.Empty(
            from type in _types.All
            group type by type.File into file
            where !file.Any(type => exported.Contains(type.Name))
            where file.Any(type => type.Namespace != string.Join('.', ["AkkaHa.Devices", .. type.Directories]))
            select file.Key);
    }

    private static string Layer(ProjectType type) => type.Directories.FirstOrDefault("");
}
