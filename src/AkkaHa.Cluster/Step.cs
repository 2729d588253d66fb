namespace AkkaHa.Cluster;

/// <summary>An action that a timer or a finished task sends to an actor, so that it runs inside that actor.</summary>
internal sealed record Step(Action Run);
