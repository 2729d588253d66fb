using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>Facts about a configuration's source text that its resolved values no longer show.</summary>
/// <param name="References">For each substitution, the field that contains it and a path that it refers to.</param>
/// <param name="Repetitions">Fields that one file sets twice, to different values.</param>
/// <param name="MissingIncludes">Included files that do not exist, which HOCON allows.</param>
internal sealed record SourceInfo(
    ImmutableList<(IReadOnlyList<string> From, IReadOnlyList<string> To)> References,
    ImmutableList<Repetition> Repetitions,
    ImmutableList<(SourcePosition Position, string File)> MissingIncludes)
{
    public static SourceInfo Empty { get; } = new([], [], []);

    public static SourceInfo Of(ObjectExpression document, IEnumerable<(SourcePosition, string)> missingIncludes)
    {
        var references = ImmutableList.CreateBuilder<(IReadOnlyList<string>, IReadOnlyList<string>)>();
        var repetitions = ImmutableList.CreateBuilder<Repetition>();
        var texts = new Dictionary<string, HoconText>();

        // No recursion: a key with thousands of dots would overflow the stack.
        var open = new Stack<(Expression Expression, ImmutableList<string> Path)>([(document, [])]);
        while (open.TryPop(out var next))
        {
            var (expression, path) = next;
            switch (expression)
            {
                case ObjectExpression fields:
                    foreach (var (key, value) in fields.Assignments.Reverse())
                        open.Push((value, path.Add(key)));
                    break;
                case ArrayExpression list:
                    foreach (var (index, item) in list.Items.Index())
                        open.Push((item, path.Add(index.ToString(CultureInfo.InvariantCulture))));
                    break;
                case ConcatenationExpression parts:
                    foreach (var part in parts.Parts.Where(p => p is not ScalarExpression))
                        open.Push((part, path));
                    break;
                case AppendExpression append:
                    open.Push((append.Item, path.Add(append.Position.ToString())));
                    break;
                case ReferenceExpression reference:
                    references.AddRange(reference.Candidates.Select(to => ((IReadOnlyList<string>)path, to)));
                    break;
                case ScalarExpression { Scalar: var text }:
                    var name = $"{text.Position.Source}\n{PathExpression.Render(path)}";
                    if (texts.TryGetValue(name, out var earlier) && earlier.Text != text.Text)
                        repetitions.Add(new Repetition(path, earlier, text));
                    texts[name] = text;
                    break;
            }
        }

        return new SourceInfo(references.ToImmutable(), repetitions.ToImmutable(), [.. missingIncludes]);
    }

    public SourceInfo And(SourceInfo other) =>
        new(References.AddRange(other.References), Repetitions.AddRange(other.Repetitions),
            MissingIncludes.AddRange(other.MissingIncludes));
}

/// <summary>A field that one file sets twice. The later value wins.</summary>
internal sealed record Repetition(IReadOnlyList<string> Path, HoconText Earlier, HoconText Later);
