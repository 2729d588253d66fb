using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests;

/// <summary>Helpers for tests with real processes and devices.</summary>
internal static class Real
{
#pragma warning disable RS0030 // These tests drive real tools and real processes: their clock is the real one.
    public static readonly TimeProvider Time = TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Long enough for any event on a busy machine. A passing test never waits this long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static readonly ToolRunner Tools = new(Time);

    public static readonly NodeName Pve1 = new("pve1");

    public static Token Token(int index) => new(new Epoch(3, Pve1, 77), index);

    public static async Task<ToolResult> RunAsync(string program, params string[] arguments)
    {
        var result = await Tools.RunAsync(new ToolCommand(program, arguments, Patience));
        Assert.True(result.Succeeded, $"{program} {string.Join(' ', arguments)}: {result.Exit} {result.Error}");
        return result;
    }

    /// <summary>Stops a process, and returns once all its threads are stopped.</summary>
    public static async Task FreezeAsync(int pid)
    {
        await RunAsync("kill", "-STOP", pid.ToString());
        await EventuallyAsync(() => ProcessStat.IsStopped(pid), stopped => stopped, "the standstill");
    }

    /// <summary>Polls for an external state that has no notification.</summary>
    public static async Task<T> EventuallyAsync<T>(Func<Task<T>> read, Func<T, bool> isGood, string what)
    {
        var started = Time.GetTimestamp();
        while (true)
        {
            var value = await read();
            if (isGood(value))
                return value;
            Assert.True(Time.GetElapsedTime(started) < Patience, $"{what} did not come about; last seen: {value}");
            await Task.Delay(TimeSpan.FromMilliseconds(20), Time);
        }
    }

    public static Task<T> EventuallyAsync<T>(Func<T> read, Func<T, bool> isGood, string what) =>
        EventuallyAsync(() => Task.FromResult(read()), isGood, what);

    public static IEnumerable<string> FilesWrittenBy(int pid) =>
        OpenFile.Of(pid).Where(file => file.IsWritten).Select(file => file.Path);
}

/// <summary>A private directory, deleted after the test. Its path is short enough for Unix sockets.</summary>
internal sealed class TempFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("akdev").FullName;

    public string this[string name] => System.IO.Path.Combine(Path, name);

    public string Write(string name, string text, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite)
    {
        File.WriteAllText(this[name], text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(this[name], mode);
        return this[name];
    }

    public string Script(string name, string text) =>
        Write(name, "#!/bin/sh\n" + text, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    public void Dispose()
    {
        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (IOException)
        {
            // A dying process still wrote to it. It is in the temporary directory, so it can stay.
        }
    }
}
