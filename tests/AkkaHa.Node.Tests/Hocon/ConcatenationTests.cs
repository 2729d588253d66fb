using static AkkaHa.Node.Tests.Hocon.Documents;

namespace AkkaHa.Node.Tests.Hocon;

public sealed class ConcatenationTests
{
    [Fact]
    public void Texts_join_with_the_blanks_between_them()
    {
        Assert.Equal("a b  c", Read("x = a \"b\"  c").Text("x"));
        Assert.Equal("10 true null", Read("x = 10 true null").Text("x"));
        Assert.Equal("ab", Read("x = \"a\"\"b\"").Text("x"));
    }

    [Fact]
    public void Lists_join_to_one_list() => Assert.Equal([1, 2, 3, 4], Read("x = [1, 2] [3] [] [4]").Numbers("x"));

    [Fact]
    public void Objects_join_to_one_object_in_which_the_later_fields_win()
    {
        var config = Read("x = { a = 1, c { d = 1 } } { b = 2, c { e = 2 } } { a = 3 }");
        Assert.Equal((3, 2), (config.Number("x.a"), config.Number("x.b")));
        Assert.Equal((1, 2), (config.Number("x.c.d"), config.Number("x.c.e")));
    }

    [Fact]
    public void Substitutions_join_with_adjacent_values()
    {
        var config = Read("""
            base { a = 1, b = 1 }
            derived = ${base} { b = 2 }
            first = [1]
            all = ${first} [2] ${first}
            host = pve1
            url = "https://"${host}":8006"
            label = node ${host} up
            """);
        Assert.Equal((1, 2), (config.Number("derived.a"), config.Number("derived.b")));
        Assert.Equal([1, 2, 1], config.Numbers("all"));
        Assert.Equal("https://pve1:8006", config.Text("url"));
        Assert.Equal("node pve1 up", config.Text("label"));
    }

    [Fact]
    public void A_missing_value_adds_nothing_and_null_adds_its_name()
    {
        var config = Read("none = null, a = x${none}y, b = x${?missing}y, c = ${?missing} [1], d = ${?missing} { e = 1 }");
        Assert.Equal("xnully", config.Text("a"));
        Assert.Equal("xy", config.Text("b"));
        Assert.Equal([1], config.Numbers("c"));
        Assert.Equal(1, config.Number("d.e"));
    }

    [Fact]
    public void Null_joined_only_with_missing_values_stays_null() => Assert.False(Read("a = null${?missing}").Has("a"));

    [Fact]
    public void A_string_of_only_missing_substitutions_is_undefined() =>
        Assert.Equal(1, Read("a = 1, a = ${?missing} ${?absent}").Number("a"));

    [Fact]
    public void An_object_with_whole_numbers_as_keys_joins_as_a_list()
    {
        Assert.Equal([1, 2, 3], Read("a { 1 = 2, 0 = 1 }, b = ${a} [3]").Numbers("b"));
        Assert.Equal([1, 2], Read("a.0 = 1, a += 2").Numbers("a"));
    }

    [Theory]
    [InlineData("x = [1] two", "1:9", "a list and a text")]
    [InlineData("x = { a = 1 } [2]", "1:15", "an object and a list")]
    [InlineData("y = text\nx = ${y} { a = 1 }", "2:10", "a text and an object")]
    public void Different_kinds_do_not_join(string text, string place, string message)
    {
        var error = ErrorOf(text);
        Assert.StartsWith(place + " ", error);
        Assert.Contains(message, error);
    }
}
