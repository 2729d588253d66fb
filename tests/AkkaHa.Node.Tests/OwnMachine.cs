using System.Runtime.CompilerServices;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Node.Tests;

/// <summary>A node's check looks for its guests among all processes of the host. Other test projects start guests of a pve1 meanwhile, so this one counts as a machine of its own.</summary>
internal static class OwnMachine
{
    [ModuleInitializer]
    internal static void Mark() => Environment.SetEnvironmentVariable(MachineMark.Variable, Guid.NewGuid().ToString());
}
