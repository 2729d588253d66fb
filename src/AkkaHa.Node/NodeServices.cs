using AkkaHa.Client;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AkkaHa.Node;

/// <summary>Embeds a node in any .NET host.</summary>
public static class NodeServices
{
    /// <summary>
    /// Adds a node that runs as long as the host. It uses any <see cref="TimeProvider"/> and
    /// <see cref="IToolRunner"/> already registered.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="file">The node's HOCON file.</param>
    /// <exception cref="SettingsException">The file cannot be read or is invalid.</exception>
    public static IServiceCollection AddAkkaHa(this IServiceCollection services, string file) =>
        AddNode(services.AddSingleton(SettingsReader.ReadFile(file)));

    /// <summary>Adds a node whose settings come from the host's configuration.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="configuration">See <see cref="AkkaHaBuilder.AddConfiguration"/>.</param>
    /// <exception cref="SettingsException">The configuration is missing or invalid.</exception>
    public static IServiceCollection AddAkkaHa(this IServiceCollection services, IConfiguration configuration) =>
        services.AddAkkaHa(node => node.AddConfiguration(configuration));

    /// <summary>Adds a node with the host's own drivers, fence devices or actors.</summary>
    /// <exception cref="SettingsException">The configuration is missing or invalid.</exception>
    public static IServiceCollection AddAkkaHa(this IServiceCollection services, Action<AkkaHaBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        if (services.Any(service => service.ServiceType == typeof(NodeDaemon)))
            throw new InvalidOperationException("This host already has a node. Configure it in one AddAkkaHa call.");
        var builder = new AkkaHaBuilder();
        configure(builder);
        var settings = builder.ReadSettings();
        return AddNode(services.AddSingleton(s => settings with { Plugins = settings.Plugins with { Services = s } }));
    }

    private static IServiceCollection AddNode(IServiceCollection services)
    {
#pragma warning disable RS0030 // The default clock for hosts that register none.
        services.TryAddSingleton(TimeProvider.System);
#pragma warning restore RS0030
        services.TryAddSingleton<IToolRunner, ToolRunner>();
        services.TryAddSingleton(s => new DeviceFactory(
            s.GetRequiredService<TimeProvider>(), s.GetRequiredService<IToolRunner>(),
            watchdogFeeder: EmbeddedFeeder.Command)
        {
            FeederVariables = EmbeddedFeeder.Variables,
        });
        services.AddSingleton<NodeDaemon>();
        services.AddSingleton(s => s.GetRequiredService<NodeDaemon>().Gateway);
        services.TryAddSingleton<IAkkaHaClient>(s =>
        {
            var caller = $"{AppDomain.CurrentDomain.FriendlyName}@{s.GetRequiredService<NodeSettings>().Node}";
            var time = s.GetRequiredService<TimeProvider>();
            return new NodeClient(NodeRequests.InProcess(s.GetRequiredService<NodeGateway>(), caller, time), time);
        });
        services.AddHostedService<NodeService>();
        services.AddHostedService<ClusterMeter>();
        return services;
    }
}
