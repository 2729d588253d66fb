using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Detects the exit of any process, child or not, with one thread that waits on all their pidfds. A pidfd becomes ready
/// as soon as the process is a zombie, so a zombie never counts as alive, and children are reaped at once.
/// </summary>
internal sealed unsafe class ExitWatcher
{
    private static readonly Lazy<ExitWatcher> SharedWatcher = new(() => new ExitWatcher());

    // struct epoll_event is packed on x86-64 and nowhere else.
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int EventSize = DataOffset + 8;

    private const int EventsAtOnce = 64;

    private readonly int _epoll;
    private readonly ConcurrentDictionary<int, Watched> _watched = new();

    private sealed record Watched(int Pid, bool IsChild, TaskCompletionSource<ProcessExit> Exited);

    private ExitWatcher()
    {
        _epoll = LibC.EpollCreate(LibC.EpollCloseOnExec);
        if (_epoll < 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError(), "Cannot create an epoll instance");
#pragma warning disable RS0030 // epoll_wait blocks, so it needs a dedicated thread.
        var thread = new Thread(WaitForEver) { IsBackground = true, Name = "process-exits" };
#pragma warning restore RS0030
        thread.Start();
    }

    public static ExitWatcher Shared => SharedWatcher.Value;

    /// <summary>
    /// Watches a process by its pidfd, and reaps it if it is a child. The caller closes the pidfd after the exit.
    /// </summary>
    public Task<ProcessExit> Watch(int pidfd, int pid, bool isChild)
    {
        var exited = new TaskCompletionSource<ProcessExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        _watched[pidfd] = new Watched(pid, isChild, exited);
        Span<byte> wanted = stackalloc byte[16];
        BinaryPrimitives.WriteInt32LittleEndian(wanted, LibC.EpollIn);
        BinaryPrimitives.WriteInt64LittleEndian(wanted[DataOffset..], pidfd);
        fixed (byte* pointer = wanted)
        {
            if (LibC.EpollCtl(_epoll, LibC.EpollCtlAdd, pidfd, pointer) != 0)
            {
                _watched.TryRemove(pidfd, out _);
                throw new Win32Exception(Marshal.GetLastPInvokeError(), "Cannot watch a process for its exit");
            }
        }
        return exited.Task;
    }

    private void WaitForEver()
    {
        var events = new byte[EventsAtOnce * EventSize];
        while (true)
        {
            int count;
            fixed (byte* pointer = events)
                count = LibC.EpollWait(_epoll, pointer, EventsAtOnce, -1);
            for (var i = 0; i < count; i++)
                OnExited((int)BinaryPrimitives.ReadInt64LittleEndian(events.AsSpan((i * EventSize) + DataOffset)));
        }
    }

    private void OnExited(int pidfd)
    {
        if (!_watched.TryRemove(pidfd, out var watched))
            return;
        LibC.EpollCtl(_epoll, LibC.EpollCtlDelete, pidfd, null);
        var exit = ProcessExit.Unknown;
        if (watched.IsChild && LibC.WaitPid(watched.Pid, out var status, LibC.WaitNoHang) == watched.Pid)
            exit = ProcessExit.FromWaitStatus(status);
        watched.Exited.SetResult(exit);
    }
}
