using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A power request that the node's devices have not completed yet.</summary>
/// <param name="Node">The node; nothing runs there.</param>
/// <param name="Request">The committed request.</param>
internal sealed record PowerTask(NodeName Node, PowerRequest Request);

/// <summary>The result of a <see cref="PowerTask"/>.</summary>
/// <param name="Task">The task.</param>
/// <param name="Result">The devices' result, as a sentence.</param>
internal sealed record PowerResult(PowerTask Task, string Result);
