using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>A driver of the embedding program. Its constructor reads its settings.</summary>
internal sealed class CustomDriverType(string name, Type implementation) : DriverType(name)
{
    /// <summary>Whether no resource of the node can outlive its process.</summary>
    public static bool AreAllInProcess(NodeSettings settings) => settings.Hypervisor.Types
        .All(name => settings.Plugins.CustomDrivers.Any(type => type.Name == name && type.IsInProcess));

    private bool IsInProcess => implementation.IsSubclassOf(typeof(ServiceDriver));

    public override HypervisorSettings Read(Section section, HypervisorSettings settings) => settings with
    {
        DriverSections = settings.DriverSections.Add(Name, section.Child("drivers").ChildOrEmpty(Name).Defer()),
    };

    public override IHypervisor Create(NodeSettings settings, DriverTools host)
    {
        var context = new DriverContext(Name, settings.Node, settings.Hypervisor.RunDirectory, host.Time);
        var section = settings.Hypervisor.DriverSections[Name];
        var driver = PluginActivator.Create<IHypervisor>(implementation, settings.Plugins.Services, context, section);
        return driver.Kind == Name
            ? driver
            : throw new InvalidOperationException(
                $"{implementation.Name} is registered as '{Name}', but its Kind is '{driver.Kind}'. Use one name.");
    }
}
