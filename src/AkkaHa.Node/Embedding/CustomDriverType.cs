using AkkaHa.Devices;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Embedding;

/// <summary>A driver of the embedding program. Its constructor reads its settings.</summary>
internal sealed class CustomDriverType : DriverType
{
    private readonly Type _implementation;

    public CustomDriverType(string name, Type implementation)
        : base(name)
    {
        _implementation = implementation;
        IsInProcess = implementation.IsSubclassOf(typeof(ServiceDriver));
    }

    public override object Read(ISettingsSection section, IEnumerable<string> types) =>
        new Options(Name, ((Section)section).Child("drivers").ChildOrEmpty(Name).Defer());

    public override IHypervisor Create(DriverNode node, DriverTools host)
    {
        var context = new DriverContext(Name, node.Name, node.RunDirectory, host.Time);
        var section = node.AllOptions.OfType<Options>().First(options => options.Driver == Name).Section;
        var driver = PluginActivator.Create<IHypervisor>(_implementation, host.Services, context, section);
        return driver.Kind == Name
            ? driver
            : throw new InvalidOperationException(
                $"{_implementation.Name} is registered as '{Name}', but its Kind is '{driver.Kind}'. Use one name.");
    }

    private sealed record Options(string Driver, Section Section);
}
