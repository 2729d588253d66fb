using System.Diagnostics;
using System.Net;
using AkkaHa.Devices.Drills;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Drills;

public sealed class NodeFaultsTests
{
    // An outgoing packet that the rules drop raises an error at the sender.
    private const string Script = """
        ip link set lo up && ip address add 10.9.8.7/32 dev lo || exit 1
        try() { (echo > /dev/udp/10.9.8.7/9) 2> /dev/null && echo open || echo closed; }
        try
        nft -f "$1" && nft -f "$1" || exit 1
        try
        while nft list set inet akkaha_drill nodes4 | grep -q 10.9.8.7; do :; done
        try
        """;

    [NamespacesFact]
    public async Task The_kernel_partitions_the_node_and_heals_the_partition_by_itself()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["rules"], NodeFaults.Rules([IPAddress.Parse("10.9.8.7"), IPAddress.Parse("fd00::7")], TimeSpan.FromSeconds(2)));

        var result = await Real.RunAsync("unshare", "--net", "bash", "-c", Script, "partition", folder["rules"]);

        Assert.Equal(["open", "closed", "open"], result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task A_node_that_shares_its_host_with_others_is_not_partitioned() =>
        Assert.Contains(
            "they cannot be partitioned",
            await new NodeFaults([(new("pve2"), "127.0.0.1")], Real.Tools).PartitionAsync(TimeSpan.FromSeconds(1)),
            StringComparison.Ordinal);

    [Fact]
    public async Task A_process_is_frozen_and_resumes_by_itself()
    {
        using var process = Process.Start("sleep", "60");
        try
        {
            Assert.True((await Real.Tools.RunAsync(NodeFaults.Suspend(process.Id, TimeSpan.FromSeconds(1)))).Succeeded);
            await Real.EventuallyAsync(() => ProcessStat.IsStopped(process.Id), stopped => stopped, "the standstill");
            await Real.EventuallyAsync(() => ProcessStat.IsStopped(process.Id), stopped => !stopped, "the end of the standstill");
        }
        finally
        {
            process.Kill();
        }
    }
}
