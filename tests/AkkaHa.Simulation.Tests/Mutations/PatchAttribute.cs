namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>
/// Names the method or property that a mistake changes; <paramref name="parameters"/> choose among overloads. A patch
/// runs before it as a prefix, or after it as a postfix, and says which by its name or by an attribute.
/// </summary>
/// <remarks>
/// A patch takes, by value or by reference, any of: the method's parameters by their names, <c>__instance</c>,
/// <c>__result</c>, and a field as <c>___</c> and its name. A prefix that returns false skips the method.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class PatchAttribute(Type type, string member, params Type[] parameters) : Attribute
{
    public Type Type => type;

    public string Member => member;

    public IReadOnlyList<Type> Parameters => parameters;
}

[AttributeUsage(AttributeTargets.Method)]
internal sealed class PrefixAttribute : Attribute;

[AttributeUsage(AttributeTargets.Method)]
internal sealed class PostfixAttribute : Attribute;
