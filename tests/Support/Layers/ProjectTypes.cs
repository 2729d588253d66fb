using System.Text.RegularExpressions;
using Mono.Cecil;

namespace AkkaHa.TestSupport.Layers;

/// <summary>A top-level type of a project.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Namespace">Its namespace.</param>
/// <param name="File">The file that declares it, relative to the project.</param>
internal sealed record ProjectType(string Name, string Namespace, string File)
{
    public string[] Directories => File.Split('/')[..^1];
}

/// <summary>
/// Where the types of a project are declared, and which use which. The directory counts and not the namespace, which a
/// public type keeps when it moves.
/// </summary>
internal sealed partial class ProjectTypes
{
    private readonly string _assembly;
    private readonly ILookup<string, ProjectType> _byFullName;

    public ProjectTypes(Type member)
    {
        _assembly = member.Assembly.Location;
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "AkkaHa.sln")))
            root = Path.GetDirectoryName(root) ?? throw new InvalidOperationException("The repository was not found.");
        var project = Path.Combine(root, "src", member.Assembly.GetName().Name!);
        _byFullName = (
            from path in Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
            let file = Path.GetRelativePath(project, path)
            where file.Split('/')[0] is not ("obj" or "bin")
            let code = File.ReadAllText(path)
            let space = NamespaceLine().Match(code).Groups[1].Value
            from declaration in Declaration().Matches(code)
            select new ProjectType(declaration.Groups[1].Value, space, file))
            .ToLookup(type => $"{type.Namespace}.{type.Name}");
    }

    public IEnumerable<ProjectType> All => _byFullName.SelectMany(parts => parts);

    /// <summary>Fails if a type uses one that <paramref name="mayUse"/> forbids, and says how to fix that.</summary>
    public void AssertUses(Func<ProjectType, ProjectType, bool> mayUse)
    {
        using var module = ModuleDefinition.ReadModule(_assembly);
        List<string> wrong =
        [
            .. from compiled in module.Types
               where compiled.Namespace.StartsWith("AkkaHa.", StringComparison.Ordinal)
               let type = Find(compiled) ?? throw new InvalidOperationException($"No file declares {compiled}.")
               from used in TypeUses.Of(compiled).Select(Find).OfType<ProjectType>()
               where !mayUse(type, used)
               select $"{type.File} must not use {used.Name} of {used.File}. Move what needs {used.Name} out of "
                   + $"{type.Name}, or {used.Name} down to a layer that both may use.",
        ];

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private ProjectType? Find(TypeReference type) => _byFullName[type.FullName.Split('`')[0]].FirstOrDefault();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex(
        @"^(?:public|internal) [a-z ]*(?:class|record|struct|interface|enum|delegate \S+) ([A-Z]\w*)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
