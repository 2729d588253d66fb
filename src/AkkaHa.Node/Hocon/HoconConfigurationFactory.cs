using System.Reflection;
using AkkaHa.Node.Hocon.Resolution;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>Reads configurations. Whatever is wrong with a text is a <see cref="HoconParserException"/> that names file, line and column.</summary>
public static class HoconConfigurationFactory
{
    /// <summary>Reads a text. Files can be included by an absolute path. Substitutions see this text and the environment, not a fallback that is added later.</summary>
    /// <exception cref="HoconParserException">The text is not HOCON, or something in it has no value.</exception>
    public static Config ParseString(string hocon) => Read(hocon, new IncludeScope(null, null, null, []));

    /// <summary>Reads a file in UTF-8. Includes are looked for beside the file that has them.</summary>
    /// <exception cref="HoconParserException">The file cannot be read, is not HOCON, or something in it has no value.</exception>
    public static Config FromFile(string filePath) => FromFile(filePath, SourceFile.ReadIfThere);

    internal static Config FromFile(string filePath, Func<string, string?> readFile)
    {
        try
        {
            return readFile(filePath) is { } text
                ? Read(text, new IncludeScope(filePath, Path.GetDirectoryName(Path.GetFullPath(filePath)), null, []) { ReadFile = readFile })
                : throw new HoconParserException(
                    $"The configuration file {filePath} does not exist. Specify one with --config FILE.");
        }
        catch (IOException e)
        {
            throw new HoconParserException($"The configuration file {filePath} cannot be read: {e.Message}.", e);
        }
    }

    /// <summary>Reads a text that is embedded in an assembly.</summary>
    /// <exception cref="ArgumentException">There is no such text.</exception>
    public static Config FromResource(string resourceName, Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        using var stream = assembly.GetManifestResourceStream(resourceName)
            ?? throw new ArgumentException($"{assembly.GetName().Name} has no embedded text {resourceName}.", nameof(resourceName));
        using var reader = new StreamReader(stream);
        return Read(reader.ReadToEnd(), new IncludeScope(resourceName, null, null, []));
    }

    /// <summary>Reads a text; errors call it by a name.</summary>
    internal static Config ParseString(string hocon, string source) => Read(hocon, new IncludeScope(source, null, null, []));

    private static Config Read(string text, IncludeScope scope)
    {
        var document = DocumentParser.Parse(text, scope);
        return new Config(Resolver.Resolve(document, Environment.GetEnvironmentVariable), Writing.Of(document, scope.Missing));
    }
}
