namespace AkkaHa.Node.Hocon.Syntax;

/// <summary>Reads the files that include statements name.</summary>
internal static class Includes
{
    // A file counts each time that it is included, so a few small files can multiply to any size.
    private const int MaxIncludes = 1000;
    private const int MaxLength = 1024 * 1024;

    private static readonly string[] Extensions = [".json", ".conf"];

    /// <summary>The fields of the included file; none if it is missing and not required.</summary>
    public static IReadOnlyList<Assignment> Read(IncludeStatement statement, IncludeScope scope, IReadOnlyList<string>? path)
    {
        if (scope.Directory is null && !Path.IsPathRooted(statement.Name))
        {
            throw HoconParserException.At(
                statement.Position,
                $"the relative include \"{statement.Name}\" cannot be resolved, because this configuration is not a "
                + "file. Use an absolute path.");
        }

        var file = Path.GetFullPath(Path.Combine(scope.Directory ?? "/", statement.Name));

        // Without an extension all formats are included, and the last one wins.
        string[] candidates = Path.HasExtension(file) ? [file] : [file, .. Extensions.Select(e => file + e)];
        var found = candidates.Select(f => Fields(statement, f, scope, path)).OfType<IReadOnlyList<Assignment>>().ToList();
        if (found.Count == 0 && statement.IsRequired)
            throw HoconParserException.At(
                statement.Position, $"the required include \"{statement.Name}\" was not found in {scope.Directory}.");
        if (found.Count == 0)
            scope.Missing.Add((statement.Position, file));
        return [.. found.SelectMany(f => f)];
    }

    private static IReadOnlyList<Assignment>? Fields(
        IncludeStatement statement, string file, IncludeScope scope, IReadOnlyList<string>? path)
    {
        if (scope.Includes(file))
            throw HoconParserException.At(statement.Position, $"\"{statement.Name}\" includes itself: {Chain(scope)} -> {file}.");
        try
        {
            if (scope.ReadFile(file) is not { } text)
                return null;
            scope.Included.Add(text.Length);
            if (scope.Included.Count > MaxIncludes || scope.Included.Sum() > MaxLength)
            {
                throw HoconParserException.At(
                    statement.Position, $"the includes add up to more than {MaxIncludes} files or 1 MiB.");
            }

            var inner = new IncludeScope(file, Path.GetDirectoryName(file), scope, path);
            return DocumentParser.Parse(text, inner).Assignments;
        }
        catch (IOException e)
        {
            throw HoconParserException.At(
                statement.Position, $"\"{statement.Name}\" exists but cannot be read: {e.Message}.", e);
        }
    }

    private static string Chain(IncludeScope scope) =>
        (scope.Including is null ? "" : Chain(scope.Including) + " -> ") + (scope.Source ?? "the text");
}
