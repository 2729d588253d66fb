using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Tests.Linux.Processes;

public sealed class FileShortageTests
{
    [Fact]
    public async Task A_shortage_of_file_descriptors_marks_no_process_as_gone_and_no_guest_as_hung()
    {
        var look = await Real.Tools.RunAsync(new ToolCommand("sh", ["-c", "ulimit -n 256; exec \"$@\"", "sh", .. Program.Command("look-without-files")], Real.Patience));

        Assert.Equal(["process: IOException", "guest: SocketException"], look.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Runs in the test's child process.</summary>
    internal static async Task<int> LookAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var checker = new GuestChecker(null, new Dictionary<string, IReadOnlyList<string>>(), Real.Tools, Real.Time);
        Func<Task<object?>> process = () => Task.FromResult<object?>(ProcessStat.Read(Environment.ProcessId));
        Func<Task<object?>> guest = async () => (await checker.CheckAsync(ResourceId.Vm(101), new HealthCheck(HealthKind.Tcp, listener.LocalEndpoint.ToString()!))).Verdict;
        // Everything that this needs is loaded by then.
        await TryAsync(process);
        await TryAsync(guest);

        List<SafeFileHandle> open = [];
        await TryAsync(() =>
        {
            while (true)
                open.Add(File.OpenHandle("/dev/null"));
        });
        var (ofProcess, ofGuest) = (await TryAsync(process), await TryAsync(guest));
        open.ForEach(file => file.Dispose());
        Console.WriteLine($"process: {ofProcess}\nguest: {ofGuest}");
        return 0;
    }

    private static async Task<string> TryAsync(Func<Task<object?>> look)
    {
        try
        {
            return $"{await look() ?? "none"}";
        }
        catch (Exception e)
        {
            return e.GetType().Name;
        }
    }
}
