using System.Reflection;
using AkkaHa.Node.Hocon.Resolution;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>
/// Parses HOCON. Errors are thrown as <see cref="HoconParserException"/>, with file, line and column.
/// </summary>
internal static class HoconConfigurationFactory
{
    /// <summary>
    /// Parses a string. Includes need an absolute path. Substitutions see this text and the environment, but not a
    /// fallback added later.
    /// </summary>
    /// <exception cref="HoconParserException">The text is invalid, or a substitution cannot be resolved.</exception>
    public static Config ParseString(string hocon) => Read(hocon, new IncludeScope(null, null, null, []));

    /// <summary>Parses a UTF-8 file. Includes are relative to the including file.</summary>
    /// <exception cref="HoconParserException">The file cannot be read, parsed or resolved.</exception>
    public static Config FromFile(string filePath) => FromFile(filePath, SourceFile.ReadIfExists);

    internal static Config FromFile(string filePath, Func<string, string?> readFile)
    {
        try
        {
            return readFile(filePath) is { } text
                ? Read(text, new IncludeScope(filePath, Path.GetDirectoryName(Path.GetFullPath(filePath)), null, [])
                {
                    ReadFile = readFile,
                })
                : throw new HoconParserException(
                    $"The configuration file {filePath} does not exist. Specify one with --config FILE.");
        }
        catch (IOException e)
        {
            throw new HoconParserException($"The configuration file {filePath} cannot be read: {e.Message}.", e);
        }
    }

    /// <summary>Parses an embedded resource of an assembly.</summary>
    /// <exception cref="ArgumentException">The resource does not exist.</exception>
    public static Config FromResource(string resourceName, Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        using var stream = assembly.GetManifestResourceStream(resourceName)
            ?? throw new ArgumentException($"{assembly.GetName().Name} has no embedded text {resourceName}.", nameof(resourceName));
        using var reader = new StreamReader(stream);
        return Read(reader.ReadToEnd(), new IncludeScope(resourceName, null, null, []));
    }

    /// <summary>Parses a string that error messages call <paramref name="source"/>.</summary>
    internal static Config ParseString(string hocon, string source) => Read(hocon, new IncludeScope(source, null, null, []));

    private static Config Read(string text, IncludeScope scope)
    {
        var document = DocumentParser.Parse(text, scope);
        return new Config(Resolver.Resolve(document, Environment.GetEnvironmentVariable), SourceInfo.Of(document, scope.Missing));
    }
}
