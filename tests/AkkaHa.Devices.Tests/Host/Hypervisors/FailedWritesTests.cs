using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

[Trait("Tier", "Quick")]
public sealed class FailedWritesTests
{
    // Each poll is: completed writes, failed writes, failed reads, and completed reads if any.
    [Theory]
    [InlineData("a stale handle", "50 3 0; 50 9 0", "Seen Persistent")]
    [InlineData("a guest that has gone read-only", "50 3 0; 50 3 0; 50 3 2", "Seen Seen Persistent")]
    [InlineData("an error that passes", "50 3 0; 60 3 0", "Seen None")]
    [InlineData("one bad block", "50 3 0; 60 4 0", "Seen Seen")]
    [InlineData("a disk that never worked", "0 3 0; 0 9 0", "Seen Seen")]
    [InlineData("a stale handle that a read finds first", "50 0 3; 50 0 9; 50 0 9", "None Persistent Persistent")]
    [InlineData("reads that work again", "50 0 3; 50 0 9; 50 0 9 1", "None Persistent None")]
    [InlineData("some reads fail", "50 0 3 20; 50 0 9 30", "None None")]
    [InlineData("a CD that cannot be read", "0 0 3; 0 0 9", "None None")]
    public void Counters_classify_an_announced_error(string what, string polls, string expected)
    {
        var writes = new FailedWrites();
        writes.OnError();

        var states = polls.Split("; ").Select(poll => Note(writes, poll)).ToList();

        Assert.Equal((what, expected), (what, string.Join(' ', states)));
    }

    [Fact]
    public void Failures_from_before_the_first_poll_do_not_count_without_an_announcement()
    {
        var writes = new FailedWrites();

        Assert.Equal(WriteFailure.None, Note(writes, "50 3 0"));
        Assert.False(writes.IsSuspected);
        Assert.Equal(WriteFailure.Persistent, Note(writes, "50 4 0"));
    }

    private static WriteFailure Note(FailedWrites writes, string poll)
    {
        var counts = poll.Split(' ');
        writes.Note(JsonNode.Parse($$"""
            [{"device": "", "qdev": "ide0-1-0", "stats": {"wr_operations": 0} },
             {"device": "", "qdev": "/machine/peripheral/virtio-disk0/virtio-backend", "stats": {
               "wr_operations": {{counts[0]}}, "failed_wr_operations": {{counts[1]}},
               "failed_rd_operations": {{counts[2]}}, "rd_operations": {{counts.ElementAtOrDefault(3) ?? "0"}},
               "failed_flush_operations": 0} }]
            """));
        return writes.State;
    }
}
