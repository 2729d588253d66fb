using AkkaHa.Node.Settings;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaHa.Node.Embedding;

/// <summary>Creates a custom driver or fence device by constructor injection.</summary>
internal static class PluginActivator
{
    /// <exception cref="SettingsException">The section is invalid, or has an unread key.</exception>
    public static T Create<T>(Type type, IServiceProvider? services, object context, Section section)
    {
        // ActivatorUtilities refuses an argument that the constructor does not take.
        var accepted = type.GetConstructors().SelectMany(c => c.GetParameters(), (_, p) => p.ParameterType).ToHashSet();
        object[] offered = [context, new PluginSettings(section)];
        var plugin = ActivatorUtilities.CreateInstance(
            services!, type, Array.FindAll(offered, argument => accepted.Contains(argument.GetType())));
        section.RefuseUnknown();
        return (T)plugin;
    }
}
