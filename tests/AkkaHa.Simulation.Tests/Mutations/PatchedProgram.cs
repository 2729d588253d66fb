using System.Reflection;
using Mono.Cecil;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>
/// A copy of the simulation in which each <see cref="Mistake"/> can be switched on. Patching a running process instead
/// would depend on the internals of one version of .NET.
/// </summary>
internal static class PatchedProgram
{
    /// <summary>Copies the program's directory, and returns the path of the copy.</summary>
    /// <exception cref="MissingMethodException">A patched method was renamed.</exception>
    public static string Create(string program)
    {
        var original = Path.GetDirectoryName(program)!;
        var copy = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "patched")).FullName;
        foreach (var file in Directory.GetFiles(original))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)), overwrite: true);

        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(original);
        using var tests = ModuleDefinition.ReadModule(typeof(Mistake).Assembly.Location);
        var isMade = Find(tests, typeof(Mistake).GetMethod(nameof(Mistake.IsMade))!);
        foreach (var patches in Patches().GroupBy(patch => patch.Target.Module.Name))
        {
            using var module = ModuleDefinition.ReadModule(
                Path.Combine(original, patches.Key), new() { AssemblyResolver = resolver });
            foreach (var (target, patch, isPrefix) in patches)
                new MethodPatcher(Find(module, target), isMade).Add(Find(tests, patch), isPrefix);
            module.Write(Path.Combine(copy, patches.Key));
        }

        return Path.Combine(copy, Path.GetFileName(program));
    }

    private static IEnumerable<(MethodInfo Target, MethodInfo Patch, bool IsPrefix)> Patches() =>
        from mistake in Mistake.Types
        from method in mistake.GetMethods()
        let isPrefix = method.Name == "Prefix" || method.IsDefined(typeof(PrefixAttribute))
        where isPrefix || method.Name == "Postfix" || method.IsDefined(typeof(PostfixAttribute))
        let patch = method.GetCustomAttribute<PatchAttribute>() ?? mistake.GetCustomAttribute<PatchAttribute>()
        select (TargetOf(patch), method, isPrefix);

    private static MethodInfo TargetOf(PatchAttribute patch) =>
        patch.Type.GetTypeInfo().DeclaredMethods
            .Where(method => method.Name == patch.Member || method.Name == $"get_{patch.Member}")
            .SingleOrDefault(method => patch.Parameters.Count == 0
                || method.GetParameters().Select(each => each.ParameterType).SequenceEqual(patch.Parameters))
        ?? throw new MissingMethodException(patch.Type.FullName, patch.Member);

    private static MethodDefinition Find(ModuleDefinition module, MethodInfo method) =>
        (MethodDefinition)module.LookupToken(method.MetadataToken);
}
