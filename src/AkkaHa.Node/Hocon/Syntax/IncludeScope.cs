namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>Where a text came from, and where it is included in the whole document.</summary>
/// <param name="Source">Its name in error messages; null for a string.</param>
/// <param name="Directory">The base of its relative includes; null if it is not a file.</param>
/// <param name="Including">The text that includes it, or null.</param>
/// <param name="IncludePath">The path of the include in the including text; null inside a list.</param>
internal sealed record IncludeScope(string? Source, string? Directory, IncludeScope? Including, IReadOnlyList<string>? IncludePath)
{
    /// <summary>Reads an included file; null if it does not exist.</summary>
    public Func<string, string?> ReadFile { get; init; } = Including?.ReadFile ?? SourceFile.ReadIfExists;

    /// <summary>The missing includes of the whole document.</summary>
    public List<(SourcePosition Position, string File)> Missing { get; } = Including?.Missing ?? [];

    /// <summary>The length of each text that the whole document has included so far.</summary>
    public List<int> Included { get; } = Including?.Included ?? [];

    /// <summary>Converts a path in this text to one in the whole document; null if there is none.</summary>
    public IReadOnlyList<string>? Absolute(IReadOnlyList<string>? path)
    {
        if (path is null || IncludePath is null)
            return null;
        return Including is null ? path : Including.Absolute([.. IncludePath, .. path]);
    }

    /// <summary>
    /// The paths that a substitution tries: relative to this include, then to each including text, and last as written.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> Candidates(IReadOnlyList<string> path)
    {
        var candidates = new List<IReadOnlyList<string>>();
        for (var scope = this; scope is not null; scope = scope.Including)
        {
            if (scope.Absolute(path) is { } candidate && !candidates.Exists(candidate.SequenceEqual))
                candidates.Add(candidate);
        }

        return candidates;
    }

    public bool Includes(string source) => Source == source || Including?.Includes(source) == true;
}
