using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Services;

/// <summary>One run of a resource of a <see cref="ServiceDriver"/>.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Node">The node that runs it.</param>
/// <param name="Configuration">The driver configuration that the resource was added with.</param>
/// <param name="Token">Higher for each later start in the cluster; usable as a fencing token.</param>
public sealed record ServiceInstance(ResourceId Id, NodeName Node, string Configuration, Token Token);
