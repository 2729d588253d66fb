using static AkkaHa.Node.Tests.Hocon.Documents;

namespace AkkaHa.Node.Tests.Hocon;

public sealed class SubstitutionTests
{
    [Fact]
    public void A_substitution_takes_the_final_value_wherever_it_is_set()
    {
        var config = Read("a = ${b}, b = 1, c = ${d.e}, d { e = 2 }, b = 3");
        Assert.Equal((3, 2), (config.Number("a"), config.Number("c")));
    }

    [Fact]
    public void An_object_may_refer_into_itself()
    {
        Assert.Equal(43, Read("bar : { foo : 42, baz : ${bar.foo} }\nbar : { foo : 43 }").Number("bar.baz"));
        var config = Read("bar : { a : ${foo.d}, b : 1 }\nbar.b = 3\nfoo : { c : ${bar.b}, d : 2 }\nfoo.d = 4");
        Assert.Equal((4, 3), (config.Number("bar.a"), config.Number("foo.c")));
    }

    [Fact]
    public void A_field_that_refers_to_itself_sees_its_earlier_value()
    {
        Assert.Equal("/usr/bin:/bin", Read("path = /usr/bin\npath = ${path}\":/bin\"").Text("path"));
        Assert.Equal([1, 2, 3], Read("list = [1]\nlist = ${list} [2]\nlist = ${list} [3]").Numbers("list"));
        Assert.Equal([0, 1], Read("o { list = [1] }\no { list = [0] ${o.list} }").Numbers("o.list"));
        Assert.Equal("foo", Read("a = ${?a}foo").Text("a"));
        Assert.Equal("""[["1"], "2"]""", Generated.Write(Read("a = [1]\na = [${a}, 2]").At("a")!));
    }

    [Fact]
    public void A_reference_into_the_field_being_set_sees_its_previous_value()
    {
        var config = Read("foo : { a : { c : 1 } }\nfoo : ${foo.a}\nfoo : { a : 2 }");
        Assert.Equal((2, 1), (config.Number("foo.a"), config.Number("foo.c")));
    }

    [Fact]
    public void A_field_of_an_inherited_object_can_build_on_the_inherited_value()
    {
        var config = Read("x { b = 1 }, x.b = ${x.b}5, a = ${x}, a.b = ${a.b}7");
        Assert.Equal("15", config.Text("x.b"));
        Assert.Equal("157", config.Text("a.b"));
    }

    [Fact]
    public void Mutually_self_referential_fields_agree()
    {
        var config = Read("a : 1\nb : 2\na : ${b}\nb : ${a}");
        Assert.Equal(config.Number("a"), config.Number("b"));
    }

    [Fact]
    public void An_object_that_extends_itself_does_not_add_to_its_lists_twice()
    {
        Assert.Equal(["x"], Read("node { roles += x }, node = ${node} { name = n }").Texts("node.roles"));
        Assert.Equal(["x"], Read("node { roles += x }, node = ${?node}").Texts("node.roles"));
        Assert.Equal(["w", "x"], Read("node { roles = [w] }, node { roles += x }, node = ${node} { name = n }").Texts("node.roles"));
        Assert.Equal(["x"], Read("c = 1, a { b += x }, a = ${?c.d}, c = ${?a}").Texts("c.b"));
        Assert.Equal("17", Read("x { b = ${?a.b}7 }, a { b = 1 }, a = ${x}").Text("a.b"));
    }

    [Fact]
    public void An_intermediate_value_of_one_field_is_not_visible_to_another()
    {
        var config = Read("a = [${?b}], b = ${?a}");
        Assert.Empty(config.At("a")!.GetArray());
        Assert.Empty(config.At("b")!.GetArray());
        Assert.Equal("x", Read("b { c = ${?a.d}, d = x }, a = ${b}").Text("b.c"));
    }

    [Fact]
    public void A_cleared_object_still_merges_where_it_is_referred_to()
    {
        var config = Read("a = null, a { x = 1 }, b { y = 2 }, b = ${a}");
        Assert.Equal((1, 2), (config.Number("b.x"), config.Number("b.y")));
    }

    [Fact]
    public void Plus_equals_adds_to_the_list_that_was_there()
    {
        Assert.Equal([1, 2, 3], Read("a = [1], a += 2, a += 3").Numbers("a"));
        Assert.Equal([1], Read("a.b += 1").Numbers("a.b"));
        Assert.Equal([1, 2], Read("a { b = [1] }\na { b += 2 }").Numbers("a.b"));
        Assert.Equal([5], Read("list = [{ a += ${x} }], x = 5").Numbers("list.0.a"));
        Assert.Equal([1, 2], Read("list = [{ a = [1], a += 2 }]").Numbers("list.0.a"));
        Assert.Equal([1, 2], Read("y { b = [1] }\nz = ${y} { b += 2 }").Numbers("z.b"));
        Assert.StartsWith("2:3 ", ErrorOf("a = text\na += 1"));
    }

    [Fact]
    public void An_optional_substitution_without_a_value_leaves_the_field_as_it_was()
    {
        var config = Read("a = 1, a = ${?missing}, b = ${?missing}, list = [1, ${?missing}, 2]");
        Assert.Equal(1, config.Number("a"));
        Assert.False(config.Has("b"));
        Assert.DoesNotContain("b", config.Value.Fields.Keys);
        Assert.Equal([1, 2], config.Numbers("list"));
    }

    [Fact]
    public void The_environment_gives_what_the_document_lacks()
    {
        Environment.SetEnvironmentVariable("HOCON_TEST_NODE", "pve7");
        Environment.SetEnvironmentVariable("HOCON_TEST_EMPTY", "");
        Assert.Equal("pve7", Read("a = ${HOCON_TEST_NODE}").Text("a"));
        Assert.Equal("default", Read("a = default, a = ${?HOCON_TEST_EMPTY}").Text("a"));
        Assert.Equal("own", Read("HOCON_TEST_NODE = own, a = ${HOCON_TEST_NODE}").Text("a"));
        Assert.False(Read("HOCON_TEST_NODE = null, a = ${HOCON_TEST_NODE}").Has("a"));
        Assert.Equal("pve7.lan", Read("HOCON_TEST_NODE = ${HOCON_TEST_NODE}.lan").Text("HOCON_TEST_NODE"));
    }

    [Fact]
    public void A_substitution_inside_quotes_is_literal() => Assert.Equal("${a}", Read("b = \"${a}\"").Text("b"));

    [Fact]
    public void A_path_in_a_substitution_may_have_quotes() => Assert.Equal(1, Read("a.\"b.c\" = 1, d = ${a.\"b.c\"}").Number("d"));

    [Theory]
    [InlineData("a = 1\nb = x ${missing.key} y", "2:7", "missing.key")]
    [InlineData("a = ${a}", "1:5", "refers to its own field")]
    [InlineData("a = ${b}\nb = ${c}\nc = ${a}", "3:5", "refers to its own field")]
    [InlineData("a = ${b\n}", "1:5", "not closed")]
    [InlineData("a = ${}", "1:5", "found nothing")]
    [InlineData("a = ${b..c}", "1:5", "two dots")]
    [InlineData("a = ${b=c}", "1:5", "must be a path")]
    [InlineData("a = 1\nb { c = ${b} }", "2:3", "a cycle")]
    public void An_unresolved_substitution_reports_its_position(string text, string place, string message)
    {
        var error = ErrorOf(text);
        Assert.StartsWith(place + " ", error);
        Assert.Contains(message, error);
    }
}
