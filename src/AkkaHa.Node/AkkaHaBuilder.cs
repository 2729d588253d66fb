using System.Text.RegularExpressions;
using Akka.Actor;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using Microsoft.Extensions.Configuration;

namespace AkkaHa.Node;

/// <summary>Configures an embedded node.</summary>
public sealed partial class AkkaHaBuilder
{
    private readonly List<(string Name, Config Config)> _sources = [];
    private Plugins _plugins = Plugins.BuiltIn;
    private string? _file;

    internal AkkaHaBuilder()
    {
    }

    /// <summary>Adds a HOCON file. Later sources override earlier ones.</summary>
    /// <exception cref="SettingsException">The file cannot be read or parsed.</exception>
    public AkkaHaBuilder AddHoconFile(string path)
    {
        _sources.Add((path, SettingsReader.Parse(path)));
        _file = Path.GetFullPath(path);
        return this;
    }

    /// <summary>Adds HOCON text. As in a file, everything outside <c>akkaha</c> configures Akka.NET.</summary>
    /// <param name="hocon">The text. Later sources override earlier ones.</param>
    /// <param name="name">The name of this source in error messages.</param>
    /// <exception cref="SettingsException">The text cannot be parsed.</exception>
    public AkkaHaBuilder AddHocon(string hocon, string name = "AddHocon")
    {
        _sources.Add((name, SettingsReader.Parsed(() => HoconConfigurationFactory.ParseString(hocon, name))));
        return this;
    }

    /// <summary>
    /// Adds settings from the host's configuration, such as appsettings.json and environment variables. They are read
    /// now, and override earlier sources. <c>Lease:NodeTtl</c> stands for <c>akkaha.lease.node-ttl</c>.
    /// </summary>
    /// <param name="configuration">The whole configuration, whose section <c>AkkaHa</c> is read, or a section.</param>
    /// <exception cref="SettingsException">The section is ambiguous.</exception>
    public AkkaHaBuilder AddConfiguration(IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var config = new ConfigurationReader(configuration).Read(Merged());
        _sources.Add((config.Value.Position.ToString(), config));
        return this;
    }

    /// <summary>Adds a driver for the resources that name it.</summary>
    /// <typeparam name="T">
    /// Its constructor can take a <see cref="DriverContext"/>, the <see cref="PluginSettings"/> under
    /// <c>akkaha.hypervisor.drivers.NAME</c>, and any of the host's services.
    /// </typeparam>
    /// <param name="name">The same on all nodes, and stored with each resource.</param>
    public AkkaHaBuilder AddDriver<T>(string name)
        where T : class, IHypervisor
    {
        CheckName(name, _plugins.Drivers.Select(type => type.Name));
        _plugins = _plugins with { Drivers = _plugins.Drivers.Add(new CustomDriverType(name, typeof(T))) };
        return this;
    }

    /// <summary>Adds a type of fence device. Each configured device of that type gets its own instance.</summary>
    /// <typeparam name="T">
    /// Its constructor can take a <see cref="FenceDeviceContext"/>, the device's <see cref="PluginSettings"/>, and any
    /// of the host's services.
    /// </typeparam>
    /// <param name="name">The value of <c>type</c> in the device's settings.</param>
    public AkkaHaBuilder AddFenceDevice<T>(string name)
        where T : class, IFenceDevice
    {
        CheckName(name, _plugins.FenceDevices.Select(type => type.Name));
        var device = CustomDeviceSettings.DeviceType(name, typeof(T));
        _plugins = _plugins with { FenceDevices = _plugins.FenceDevices.Add(device) };
        return this;
    }

    /// <summary>Starts the host's own actors in the node's actor system.</summary>
    /// <param name="start">
    /// Must not block. It is called again whenever the node replaces its actor system, such as after a partition.
    /// </param>
    public AkkaHaBuilder WithActors(Action<ActorSystem, IServiceProvider> start)
    {
        ArgumentNullException.ThrowIfNull(start);
        _plugins = _plugins with { ActorStarters = _plugins.ActorStarters.Add(start) };
        return this;
    }

    internal NodeSettings ReadSettings()
    {
        var merged = Merged() ?? throw new SettingsException(
            "The node has no configuration. Call AddConfiguration, AddHoconFile or AddHocon.");
        var settings = SettingsReader.Read(merged, string.Join(", ", _sources.Select(source => source.Name)), _plugins);
        return settings with { File = _sources.Count == 1 ? _file : null };
    }

    private Config? Merged() => _sources.Count == 0
        ? null
        : _sources.Select(source => source.Config).Aggregate((earlier, later) => later.WithFallback(earlier));

    private static void CheckName(string name, IEnumerable<string> taken)
    {
        if (!ValidName().IsMatch(name))
            throw new ArgumentException($"'{name}' is invalid; expected 1 to 63 of a-z, 0-9 and '-'.", nameof(name));
        if (taken.Contains(name))
            throw new ArgumentException($"'{name}' is already registered. Choose another name.", nameof(name));
    }

    [GeneratedRegex(@"\A[a-z0-9-]{1,63}\z")]
    private static partial Regex ValidName();
}
