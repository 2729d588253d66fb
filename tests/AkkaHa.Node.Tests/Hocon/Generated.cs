using System.Text.Json;
using AkkaHa.Node.Hocon;
using FsCheck;
using FsCheck.Fluent;

namespace AkkaHa.Node.Tests.Hocon;

/// <summary>Random values, with strings that are hard to escape and few keys, so that merges collide.</summary>
internal static class Generated
{
    private static readonly Gen<string> Key = Gen.Elements("a", "b", "c", "d-e", "include", "", "x.y", "with space", "quo\"te", "/user/*", "null", "5", "ü");

    private static readonly Gen<string?> Text = Gen.Elements<string?>(
        null, "", "null", "true", "5", "-1.5e3", "10s", "plain", "two words", " edges ", "\"", "\\", "${x}", "#", "//", "a\nb", "tab\t", "{", "]", "\u0001", "é", "😀", "\"\"\"", "include", "=");

    public static Arbitrary<HoconObject> Root =>
        Gen.Sized(size => Object(Math.Min(3, 1 + (size / 20)))).Select(o => new HoconObject(default, new(o.Fields))).ToArbitrary();

    /// <summary>
    /// The value as JSON. A null before an object hides lower layers, as in the source that it was read from.
    /// </summary>
    public static string Write(HoconValue value) => value switch
    {
        HoconText text => JsonSerializer.Serialize(text.Text),
        HoconList list => $"[{string.Join(", ", list.Items.Select(Write))}]",
        HoconObject o => $"{{{Fields(o)}}}",
        _ => throw new InvalidOperationException($"{value.Kind} cannot be written."),
    };

    public static string Fields(HoconObject value) => string.Join(", ", value.Fields.Select(f =>
        $"{(f.Value is HoconObject { HidesLower: true } ? $"{JsonSerializer.Serialize(f.Key)}: null, " : "")}{JsonSerializer.Serialize(f.Key)}: {Write(f.Value)}"));

    private static Gen<HoconObject> Object(int depth) =>
        from fields in Gen.Choose(0, 4).SelectMany(count => Field(depth).ListOf(count))
        from hidesLower in Gen.Frequency((4, Gen.Constant(false)), (1, Gen.Constant(true)))
        select new HoconObject(default, new(fields.DistinctBy(f => f.Key)), hidesLower);

    private static Gen<HoconValue> Value(int depth)
    {
        var scalar = Text.Select(HoconValue (t) => new HoconText(default, t));
        return depth == 0 ? scalar : Gen.Frequency((4, scalar), (3, Object(depth - 1).Select(HoconValue (o) => o)), (2, List(depth - 1)));
    }

    // List elements have no lower layer, so an object in a list hides nothing.
    private static Gen<HoconValue> List(int depth) =>
        from count in Gen.Choose(0, 3)
        from items in Value(depth).ListOf(count)
        select (HoconValue)new HoconList(default, [.. items.Select(i => i is HoconObject o ? new HoconObject(default, new(o.Fields)) : i)]);

    private static Gen<KeyValuePair<string, HoconValue>> Field(int depth) =>
        from key in Key
        from value in Value(depth)
        select KeyValuePair.Create(key, value);
}
