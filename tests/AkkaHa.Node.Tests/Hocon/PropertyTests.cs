using AkkaHa.Node.Hocon;
using FsCheck;
using FsCheck.Fluent;
using static AkkaHa.Node.Tests.Hocon.Documents;

namespace AkkaHa.Node.Tests.Hocon;

public sealed class PropertyTests
{
    private static readonly FsCheck.Config Check = FsCheck.Config.QuickThrowOnFailure.WithMaxTest(500).WithReplay(20_261_220, 1);

    [Fact]
    public void Any_json_is_read_as_json_says() => Prop.ForAll(
        Generated.Root,
        root => Same(root, Read(Generated.Write(root)).Value) && Same(root, Read(Generated.Fields(root)).Value)).Check(Check);

    [Fact]
    public void Merging_does_not_depend_on_the_grouping() => Prop.ForAll(
        Generated.Root,
        Generated.Root,
        Generated.Root,
        (a, b, c) => Same(a.Over(b).Over(c), a.Over(b.Over(c)))).Check(Check);

    [Fact]
    public void Merging_with_itself_or_with_nothing_changes_nothing() => Prop.ForAll(
        Generated.Root,
        a => Same(a.Over(a), a) && Same(a.Over(Read("").Value), a) && Same(Read("").Value.Over(a), a)).Check(Check);

    [Fact]
    public void Merging_equals_parsing_both_parts_together() => Prop.ForAll(
        Generated.Root,
        Generated.Root,
        (upper, lower) => Same(upper.Over(lower), Read($"{Generated.Fields(lower)}\n{Generated.Fields(upper)}").Value)).Check(Check);

    [Fact]
    public void Any_text_is_parsed_or_refused_with_a_position() => Prop.ForAll(
        Gen.Elements("a", "b = ", "{", "}", "[", "]", ",", "\n", "=", "+=", "\"", "\"\"\"", "${", "${a}", "${?b.c}", "include ", ".", " ", "#", "//", "1", "\\", "null", ":", "é", "$")
            .ListOf().Select(string.Concat).ToArbitrary(),
        text =>
        {
            try
            {
                Read(text);
                return true;
            }
            catch (HoconParserException e)
            {
                return e is { LineNumber: > 0, LinePosition: > 0 };
            }
        }).Check(Check.WithMaxTest(5000));

    private static bool Same(HoconValue left, HoconValue right) => (left, right) switch
    {
        (HoconText a, HoconText b) => a.Text == b.Text,
        (HoconList a, HoconList b) => a.Items.Count == b.Items.Count && Enumerable.Range(0, a.Items.Count).All(i => Same(a.Items[i], b.Items[i])),
        (HoconObject a, HoconObject b) => a.HidesLower == b.HidesLower && a.Fields.Count == b.Fields.Count
            && a.Fields.All(f => b.Fields.TryGetValue(f.Key, out var other) && Same(f.Value, other)),
        _ => false,
    };
}
