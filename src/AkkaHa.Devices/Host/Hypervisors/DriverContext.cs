using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What a custom driver needs to know about its node.</summary>
/// <param name="Name">The name it is registered under, which must be its <see cref="IHypervisor.Kind"/>.</param>
/// <param name="Node">This node.</param>
/// <param name="RunDirectory">For files that must outlive the process, but not the boot.</param>
/// <param name="Time">The clock.</param>
public sealed record DriverContext(string Name, NodeName Node, string RunDirectory, TimeProvider Time);
