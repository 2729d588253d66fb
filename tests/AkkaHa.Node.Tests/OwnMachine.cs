using System.Runtime.CompilerServices;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Node.Tests;

/// <summary>
/// A node check searches all host processes for guests. Other test projects start guests of a pve1 concurrently, so
/// this project acts as a separate machine.
/// </summary>
internal static class OwnMachine
{
    [ModuleInitializer]
    internal static void Mark() => Environment.SetEnvironmentVariable(MachineMark.Variable, Guid.NewGuid().ToString());
}
