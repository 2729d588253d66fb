using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A request to switch a node's power that its devices have not carried out yet.</summary>
/// <param name="Node">The node; nothing runs there.</param>
/// <param name="Request">The committed request.</param>
public sealed record PowerTask(NodeName Node, PowerRequest Request);

/// <summary>How the devices ended a <see cref="PowerTask"/>.</summary>
/// <param name="Task">The task.</param>
/// <param name="Result">What they said, as a sentence.</param>
public sealed record PowerResult(PowerTask Task, string Result);
