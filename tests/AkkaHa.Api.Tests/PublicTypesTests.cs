using System.ComponentModel;
using System.Reflection;

namespace AkkaHa.Api.Tests;

/// <summary>A release promises every public type for good, so each one is on a reviewed list.</summary>
public sealed class PublicTypesTests
{
    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static;

    private static readonly string[] Packages = ["Api", "Client", "Cluster", "Core", "Devices", "Node", "Protocol"];

    private static readonly Type[] PublicTypes =
        [.. Packages.SelectMany(package => Assembly.Load($"AkkaHa.{package}").GetExportedTypes())];

    [Fact]
    public void The_public_types_are_those_on_the_reviewed_list()
    {
        var reviewed = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "public-types.txt"))
            .Where(line => !line.StartsWith('#')).ToList();
        var actual = PublicTypes.Select(type => IsHidden(type) ? $"{type.FullName} hidden" : type.FullName!).ToList();

        var unreviewed = actual.Except(reviewed).ToList();
        Assert.True(
            unreviewed.Count == 0,
            $"Make these types internal, or add them to public-types.txt: {string.Join(", ", unreviewed)}");
        Assert.Empty(reviewed.Except(actual));
    }

    [Fact]
    public void An_offered_type_can_be_used_without_a_hidden_one()
    {
        var leaks =
            from type in PublicTypes
            where !IsHidden(type)
            from needed in TypesInSignatures(type).SelectMany(WithArguments)
            where PublicTypes.Contains(needed) && IsHidden(needed)
            select $"{type.Name} needs {needed.Name}";

        Assert.Empty(leaks);
    }

    private static bool IsHidden(MemberInfo member) =>
        member.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State == EditorBrowsableState.Never
        || (member.DeclaringType is { } outer && IsHidden(outer));

    private static IEnumerable<Type> TypesInSignatures(Type type)
    {
        var methods = type.GetMembers(Declared).OfType<MethodBase>()
            .Where(method => (method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly) && !IsHidden(method))
            .ToList();
        return
        [
            type.BaseType ?? typeof(object),
            .. type.GetInterfaces(),
            .. type.GetFields().Select(field => field.FieldType),
            .. methods.OfType<MethodInfo>().Select(method => method.ReturnType),
            .. methods.SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType),
        ];
    }

    private static IEnumerable<Type> WithArguments(Type type) => type switch
    {
        { HasElementType: true } => WithArguments(type.GetElementType()!),
        { IsConstructedGenericType: true } =>
            [type.GetGenericTypeDefinition(), .. type.GenericTypeArguments.SelectMany(WithArguments)],
        _ => [type],
    };
}
