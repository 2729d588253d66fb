namespace AkkaHa.Simulation.Hooks;

/// <summary>Names the call that a method replaces in the rewritten assemblies.</summary>
/// <param name="call">The call as "Full.Type::Method(Full.Parameter,Full.Parameter)".</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class InPlaceOfAttribute(string call) : Attribute
{
    /// <summary>The replaced call.</summary>
    public string Call => call;

    /// <summary>The only type in which the call is replaced; null for everywhere.</summary>
    public string? Within { get; init; }
}
