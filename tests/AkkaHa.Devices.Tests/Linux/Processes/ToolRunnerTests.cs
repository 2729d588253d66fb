using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Linux.Processes;

public sealed class ToolRunnerTests
{
    private static ToolCommand Shell(string script, TimeSpan? timeout = null) =>
        new("sh", ["-c", script], timeout ?? Real.Patience);

    [Fact]
    public async Task A_tool_gets_its_input_and_both_outputs_and_the_code_come_back()
    {
        var result = await Real.Tools.RunAsync(Shell("read line; echo out $line; echo err >&2; exit 3") with { Input = "secret\n" });
        Assert.Equal(3, result.Exit.Code);
        Assert.Equal("out secret\n", result.Output);
        Assert.Equal("err\n", result.Error);
        Assert.False(result.Succeeded);
        Assert.Equal("err", result.LastWords);
    }

    [Fact]
    public async Task A_tool_that_takes_too_long_is_killed_with_everything_it_started()
    {
        using var folder = new TempFolder();
        var script = $"setsid sh -c 'echo $$ > {folder["grandchild"]}; sleep 1000' & sleep 1000 & echo $$ > {folder["child"]}; wait";
        var result = await Real.Tools.RunAsync(Shell(script, TimeSpan.FromSeconds(1)));
        Assert.True(result.TimedOut);
        foreach (var name in new[] { "child", "grandchild" })
            Assert.True(ProcessStat.Read(int.Parse(File.ReadAllText(folder[name]))) is null or { IsDead: true }, $"the {name} lives");
    }

    [Fact]
    public async Task Output_above_the_limit_fails_the_call()
    {
        var atLimit = await Real.Tools.RunAsync(Shell("head -c 1000 /dev/zero") with { OutputLimitBytes = 1000 });
        var above = await Real.Tools.RunAsync(Shell("head -c 1001 /dev/zero") with { OutputLimitBytes = 1000 });

        Assert.Equal((true, 1000), (atLimit.Succeeded, atLimit.Output.Length));
        Assert.Equal((false, ""), (above.Succeeded, above.Output));
        Assert.Equal("sh printed more than 1000 bytes, so its output was discarded", above.LastWords);
    }

    [Fact]
    public async Task A_long_log_keeps_its_beginning_and_end_and_says_what_is_omitted()
    {
        var result = await Real.Tools.RunAsync(Shell("seq 500000; seq 500000 >&2") with { IsOutputLog = true });

        Assert.True(result.Succeeded);
        Assert.Equal(result.Output, result.Error);
        Assert.StartsWith("1\n2\n", result.Error, StringComparison.Ordinal);
        Assert.Contains($"\n[{3_388_895 - 65_536} bytes omitted]\n", result.Error, StringComparison.Ordinal);
        Assert.Equal("500000", result.LastWords);
    }

    [Fact]
    public async Task Output_is_whole_although_the_wait_for_the_pipes_ends_at_once()
    {
        var stalled = new ToolRunner(new ShortWaitsExpired());
        var command = new ToolCommand("head", ["-c", "60000", "/dev/zero"], Real.Patience);

        await Parallel.ForAsync(0, 200, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (_, stop) =>
            Assert.Equal(60_000, (await stalled.RunAsync(command, stop)).Output.Length));
    }

    [Fact]
    public async Task A_tool_that_leaves_a_daemon_behind_does_not_hold_the_caller()
    {
        using var folder = new TempFolder();
        var result = await Real.Tools.RunAsync(Shell($"sleep 1000 & echo $! > {folder["pid"]}; echo ready"));
        Assert.Equal("ready\n", result.Output);
        Assert.True(result.Elapsed < TimeSpan.FromSeconds(10));
        var left = WatchedProcess.Open(int.Parse(File.ReadAllText(folder["pid"])));
        Assert.NotNull(left);
        Assert.True(await left.KillAndWaitAsync(Real.Patience, Real.Time));
    }

    [Fact]
    public async Task A_missing_tool_is_named_with_the_package_that_brings_it()
    {
        var error = await Assert.ThrowsAsync<ToolMissingException>(() => Real.Tools.RunAsync(new ToolCommand("fence_none_such", [], Real.Patience)));
        Assert.Contains("fence_none_such", error.Message);
        Assert.Contains("fence-agents", error.Message);
    }

    [Fact]
    public async Task A_cancelled_tool_is_dead_when_the_caller_learns_of_it()
    {
        using var folder = new TempFolder();
        using var cancel = new CancellationTokenSource();
        var running = Real.Tools.RunAsync(Shell($"echo $$ > {folder["pid"]}.new; mv {folder["pid"]}.new {folder["pid"]}; sleep 1000"), cancel.Token);
        await Real.EventuallyAsync(() => File.Exists(folder["pid"]), there => there, "the tool's start");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.True(ProcessStat.Read(int.Parse(File.ReadAllText(folder["pid"]))) is null or { IsDead: true });
    }

    [Fact]
    public async Task Scripts_run_right_after_they_were_written_also_while_others_are_started()
    {
        using var folder = new TempFolder();

        var text = "exit\n" + new string('#', 1_000_000);
        await Parallel.ForAsync(0, 400, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, stop) =>
        {
            var script = folder.Script($"{number}.sh", text);
            Assert.True((await Real.Tools.RunAsync(new ToolCommand(script, [], Real.Patience), stop)).Succeeded);
        });
    }

    [Fact]
    public async Task A_child_dies_of_a_broken_pipe_as_tools_expect()
    {
        var result = await Real.Tools.RunAsync(Shell("yes | head -1; echo ${PIPESTATUS:-ok}"));
        Assert.Equal("y\nok\n", result.Output);
    }

    /// <summary>The clock of a process that is stopped for a second whenever it begins to wait.</summary>
    private sealed class ShortWaitsExpired : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime < TimeSpan.FromSeconds(1))
                callback(state);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
