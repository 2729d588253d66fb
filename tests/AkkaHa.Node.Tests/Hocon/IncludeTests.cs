using System.Text;
using AkkaHa.Node.Hocon;
namespace AkkaHa.Node.Tests.Hocon;

public sealed class IncludeTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hocon-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Included_fields_take_the_place_of_the_include()
    {
        Write("other.conf", "a = 2, b = 2, c { d = 2 }");
        var config = Main("a = 1, c { e = 1 }\ninclude \"other.conf\"\nb = 3");
        Assert.Equal((2, 3), (config.Number("a"), config.Number("b")));
        Assert.Equal((2, 1), (config.Number("c.d"), config.Number("c.e")));
    }

    [Theory]
    [InlineData("include \"sub/other.conf\"")]
    [InlineData("include file(\"sub/other.conf\")")]
    [InlineData("include file( \"sub/other.conf\" )")]
    [InlineData("include required(\"sub/other.conf\")")]
    [InlineData("include required(file(\"sub/other.conf\"))")]
    [InlineData("include \"sub/other\"")]
    [InlineData("include\n  \"sub/other.conf\", z = 1")]
    public void An_include_is_found_beside_the_file_that_has_it(string statement)
    {
        Write("sub/other.conf", "include \"deeper.conf\"\na = 1");
        Write("sub/deeper.conf", "b = 2");
        var config = Main(statement);
        Assert.Equal((1, 2), (config.Number("a"), config.Number("b")));
    }

    [Theory]
    [InlineData(8, 0)]
    [InlineData(2, 20_000)]
    public void Includes_that_multiply_are_refused(int files, int length)
    {
        for (var file = 0; file < files; file++)
            Write($"{file}.conf", string.Concat(Enumerable.Repeat($"include \"{file + 1}.conf\"\n", 10)));
        Write($"{files}.conf", $"a = \"{new string('x', length)}\"");

        var error = Assert.Throws<HoconParserException>(() => Main("include \"0.conf\""));

        Assert.Contains("the includes add up to more than 1000 files or 1 MiB", error.Message);
    }

    [Fact]
    public void A_missing_include_is_nothing_unless_it_is_required()
    {
        Assert.Equal(1, Main("include \"missing.conf\"\na = 1").Number("a"));
        var error = Assert.Throws<HoconParserException>(() => Main("a = 1\n  include required(\"missing.conf\")"));
        Assert.Equal((2, 3), (error.LineNumber, error.LinePosition));
        Assert.Contains($"{_directory}/main.conf:2:3: the required include \"missing.conf\" was not found in {_directory}", error.Message);
    }

    [Fact]
    public void Json_and_conf_are_both_read_for_a_name_without_extension()
    {
        Write("both.json", "{ \"a\": 1, \"b\": 1 }");
        Write("both.conf", "b = 2");
        var config = Main("include \"both\"");
        Assert.Equal((1, 2), (config.Number("a"), config.Number("b")));
    }

    [Fact]
    public void Substitutions_of_an_included_file_look_below_the_include_first()
    {
        Write("foo.conf", "x = 10, y = ${x}, z = ${outside}");
        var config = Main("a { include \"foo.conf\" }\na { x = 42 }\noutside = 7");
        Assert.Equal((42, 7), (config.Number("a.y"), config.Number("a.z")));
    }

    [Fact]
    public void Substitutions_of_nested_includes_look_at_each_level()
    {
        Write("outer.conf", "b { include \"inner.conf\" }, middle = 2");
        Write("inner.conf", "near = 1, all = [${near}, ${middle}, ${far}]");
        Assert.Equal([1, 2, 3], Main("a { include \"outer.conf\" }, far = 3").Numbers("a.b.all"));
    }

    [Fact]
    public void An_included_file_adds_to_lists_at_its_place_only()
    {
        Write("foo.conf", "l += 2");
        var config = Main("l = [1]\na { include \"foo.conf\" }\nb { l = [1], include \"foo.conf\" }");
        Assert.Equal([2], config.Numbers("a.l"));
        Assert.Equal([1, 2], config.Numbers("b.l"));
    }

    [Fact]
    public void An_include_may_stand_in_an_object_of_a_list()
    {
        Write("foo.conf", "x = 10, y = ${far}");
        Assert.Equal(3, Main("list = [{ include \"foo.conf\" }], far = 3").Number("list.0.y"));
    }

    [Fact]
    public void Circular_includes_are_an_error_that_shows_the_cycle()
    {
        Write("a.conf", "include \"b.conf\"");
        Write("b.conf", "\n include \"a.conf\"");
        var error = Assert.Throws<HoconParserException>(() => Main("include \"a.conf\""));
        Assert.StartsWith($"{_directory}/b.conf:2:2: ", error.Message);
        Assert.Contains($"{_directory}/main.conf -> {_directory}/a.conf -> {_directory}/b.conf -> {_directory}/a.conf", error.Message);
        Assert.Contains("includes itself", Assert.Throws<HoconParserException>(() => Main("include \"main.conf\"")).Message);
    }

    [Fact]
    public void A_file_may_be_included_twice()
    {
        Write("foo.conf", "x = 1");
        var config = Main("a { include \"foo.conf\" }, b { include \"foo.conf\" }");
        Assert.Equal((1, 1), (config.Number("a.x"), config.Number("b.x")));
    }

    [Fact]
    public void An_error_in_an_included_file_names_that_file()
    {
        Write("foo.conf", "x = 1\ny = }");
        Assert.StartsWith($"{_directory}/foo.conf:2:5: ", Assert.Throws<HoconParserException>(() => Main("include \"foo.conf\"")).Message);
    }

    [Fact]
    public void A_file_that_cannot_be_read_as_text_is_an_error_and_not_half_read()
    {
        File.WriteAllBytes(Path.Combine(_directory, "bytes.conf"), [(byte)'a', (byte)'=', 0xFF, 0xFE, 0xFA]);
        Directory.CreateDirectory(Path.Combine(_directory, "dir.conf"));
        Assert.Contains(
            "not valid UTF-8", Assert.Throws<HoconParserException>(() => Main("include \"bytes.conf\"")).Message);
        Assert.Contains("is a directory", Assert.Throws<HoconParserException>(() => Main("include \"dir.conf\"")).Message);
        var path = Path.Combine(_directory, "missing.conf");
        Assert.Contains(path, Assert.Throws<HoconParserException>(() => HoconConfigurationFactory.FromFile(path)).Message);
        Assert.Contains(
            "not valid UTF-8",
            Assert.Throws<HoconParserException>(
                () => HoconConfigurationFactory.FromFile(Path.Combine(_directory, "bytes.conf"))).Message);
    }

    [Fact]
    public void A_legacy_encoding_is_reported_with_its_line()
    {
        File.WriteAllBytes(Path.Combine(_directory, "old.conf"), Encoding.Latin1.GetBytes("# one\nx = 1\n# Büro\n"));
        Assert.Contains(
            "line 3 is not valid UTF-8",
            Assert.Throws<HoconParserException>(
                () => HoconConfigurationFactory.FromFile(Path.Combine(_directory, "old.conf"))).Message);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-8")]
    public void A_file_with_a_byte_order_mark_and_CRLF_keeps_its_text_and_so_its_digest(string encoding)
    {
        const string Text = "# Büro\r\nx = 1\r\n";
        var path = Path.Combine(_directory, "main.conf");
        File.WriteAllText(path, Text, Encoding.GetEncoding(encoding));

        Assert.Equal(Text, SourceFile.ReadIfExists(path));
        Assert.Equal(1, HoconConfigurationFactory.FromFile(path).Number("x"));
    }

    [Theory]
    [InlineData("utf-16", "# one\nx = 1\n", "UTF-16 without a byte order mark")]
    [InlineData("utf-16BE", "# Büro\nx = 1\n", "line 1 is not valid UTF-8")]
    [InlineData("utf-8", "# one\rx = 1\r", "its lines end with CR alone")]
    public void A_file_that_would_be_misread_is_refused_with_the_cause(string encoding, string text, string cause)
    {
        var path = Path.Combine(_directory, "main.conf");
        File.WriteAllBytes(path, Encoding.GetEncoding(encoding).GetBytes(text));

        Assert.Contains(
            cause, Assert.Throws<HoconParserException>(() => HoconConfigurationFactory.FromFile(path)).Message);
    }

    private void Write(string name, string text)
    {
        var path = Path.Combine(_directory, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private Config Main(string text)
    {
        Write("main.conf", text);
        return HoconConfigurationFactory.FromFile(Path.Combine(_directory, "main.conf"));
    }
}
