using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Tests.Model;

public sealed class GuestTitlesTests
{
    [Theory]
    [InlineData("vm:220 has exited", "vm:220 (files) has exited")]
    [InlineData("It is gone. Run: akkaha remove vm:220", "It is gone. Run: akkaha remove vm:220")]
    [InlineData("Run 'akkaha resource show vm:220' for vm:220", "Run 'akkaha resource show vm:220' for vm:220 (files)")]
    public void The_name_is_added_to_the_first_mention_outside_a_command(string text, string expected) =>
        Assert.Equal(expected, GuestTitles.In(text, ResourceId.Vm(220), "files"));
}
