using static AkkaHa.Node.Tests.Hocon.Documents;

namespace AkkaHa.Node.Tests.Hocon;

public sealed class MergeTests
{
    [Fact]
    public void A_key_set_twice_takes_the_later_value_and_objects_merge()
    {
        var config = Read("a = 1, a = 2, o { x = 1, y = 1 }, o { y = 2, z = 2 }, o.z = 3");
        Assert.Equal(2, config.Number("a"));
        Assert.Equal((1, 2, 3), (config.Number("o.x"), config.Number("o.y"), config.Number("o.z")));
    }

    [Fact]
    public void Null_clears_an_object_so_that_it_can_be_redefined()
    {
        var config = Read("o { x = 1 }, o = null, o { y = 2 }");
        Assert.False(config.Has("o.x"));
        Assert.Equal(2, config.Number("o.y"));
        Assert.False(config.WithFallback(Read("o { z = 3 }")).Has("o.z"));
    }

    [Fact]
    public void Null_hides_the_value_of_a_fallback()
    {
        var config = Read("a = null").WithFallback(Read("a = 1, b = 2"));
        Assert.False(config.Has("a"));
        Assert.Equal(2, config.Number("b"));
    }

    [Fact]
    public void A_list_overridden_by_an_object_is_not_resolved() =>
        Assert.Equal(1, Read("a = [${missing}], a { b = 1 }").Number("a.b"));

    [Fact]
    public void A_fallback_fills_what_is_missing()
    {
        var config = Read("o { x = 1 }").WithFallback(Read("o { x = 2, y = 2 }, list = [1]")).WithFallback(Read("o { y = 3, z = 3 }, list = [2]"));
        Assert.Equal((1, 2, 3), (config.Number("o.x"), config.Number("o.y"), config.Number("o.z")));
        Assert.Equal([1], config.Numbers("list"));
    }

}
