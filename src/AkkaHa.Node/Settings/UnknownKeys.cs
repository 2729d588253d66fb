using System.Collections.Immutable;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Finds keys that nothing reads. Most are typos, and one in <c>fencing</c> would otherwise show only when a node
/// fails. A key that a substitution elsewhere refers to is valid.
/// </summary>
internal sealed class UnknownKeys(KnownKeys known, SourceInfo sourceInfo, HoconObject defaults, ImmutableList<string> root)
{
    private readonly ImmutableList<string>.Builder _found = ImmutableList.CreateBuilder<string>();

    /// <summary>One message for each unknown key, with its line.</summary>
    public ImmutableList<string> In(HoconObject file)
    {
        _found.Clear();
        Scan(file, defaults, root);
        return _found.ToImmutable();
    }

    private void Scan(HoconObject fields, HoconObject? usual, ImmutableList<string> path)
    {
        var keys = (known.Of(fields) ?? []).Union(usual?.Fields.Keys ?? []).ToHashSet();
        foreach (var (key, value) in fields.Fields)
        {
            var keyPath = path.Add(key);
            var below = usual?.Fields.GetValueOrDefault(key) as HoconObject;
            if (!keys.Contains(key) && !IsReferenced(keyPath))
                _found.Add(
                    $"{value.Position}: {PathExpression.Render(keyPath)} is not a setting; {Suggestion(keyPath, keys)}");
            else if (keys.Contains(key) && value is HoconObject inner && (below is not null || known.Of(inner) is not null))
                Scan(inner, below, keyPath);
        }
    }

    /// <summary>Whether a substitution outside this value refers to it or to a part of it.</summary>
    private bool IsReferenced(ImmutableList<string> keyPath) =>
        sourceInfo.References.Any(r => Begins(r.To, keyPath) && !Begins(r.From, keyPath));

    private static bool Begins(IReadOnlyList<string> path, ImmutableList<string> with) =>
        path.Count >= with.Count && path.Take(with.Count).SequenceEqual(with);

    private string Suggestion(ImmutableList<string> keyPath, HashSet<string> siblings)
    {
        var path = keyPath.RemoveAt(keyPath.Count - 1);
        if (Spelling.Nearest(keyPath[^1], siblings) is { } sibling)
            return $"did you mean {PathExpression.Render(path.Add(sibling))}?";
        var all = Paths(defaults, root).ToLookup(p => p[^1]);
        return Spelling.Nearest(keyPath[^1], all.Select(p => p.Key)) is { } meant
            ? $"did you mean {PathExpression.Render(all[meant].First())}?"
            : $"expected {(siblings.Count == 0 ? "nothing" : string.Join(", ", siblings.Order(StringComparer.Ordinal)))} there.";
    }

    private static IEnumerable<ImmutableList<string>> Paths(HoconObject fields, ImmutableList<string> path) =>
        fields.Fields.SelectMany(f => (f.Value is HoconObject inner ? Paths(inner, path.Add(f.Key)) : []).Prepend(path.Add(f.Key)));
}
