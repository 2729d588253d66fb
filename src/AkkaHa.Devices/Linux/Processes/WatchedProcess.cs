using System.ComponentModel;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Processes;

/// <summary>
/// A process that can be killed and whose exit is reported at once. It is held by a pidfd, so a reused process id
/// cannot be mistaken for it.
/// </summary>
public sealed class WatchedProcess
{
    private readonly int _pidfd;
    private readonly Lock _closing = new();
    private bool _closed;

    private WatchedProcess(int pid, int pidfd, bool isChild)
    {
        Id = pid;
        _pidfd = pidfd;
        Exited = ExitWatcher.Shared.Watch(pidfd, pid, isChild);
        _ = Exited.ContinueWith(_ => Close(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    /// <summary>The process id.</summary>
    public int Id { get; }

    /// <summary>Completes when the process exits. A zombie has exited.</summary>
    public Task<ProcessExit> Exited { get; }

    /// <summary>Whether it has exited.</summary>
    public bool HasExited => Exited.IsCompleted;

    /// <summary>Starts watching a process that is not a child; null if it does not exist or is a zombie.</summary>
    public static WatchedProcess? Open(int pid)
    {
        var pidfd = LibC.PidfdOpen(pid);
        if (pidfd < 0)
        {
            var errno = Marshal.GetLastPInvokeError();
            // EINVAL: the id belongs to a thread, or is invalid.
            return errno is LibC.ESrch or LibC.EInval
                ? null
                : throw new Win32Exception(errno, $"Process {pid} cannot be watched");
        }
        if (ProcessStat.Read(pid) is null or { IsDead: true })
        {
            LibC.Close(pidfd);
            return null;
        }
        return new WatchedProcess(pid, pidfd, isChild: false);
    }

    internal static WatchedProcess OfChild(int pid)
    {
        var pidfd = LibC.PidfdOpen(pid);
        return pidfd >= 0
            ? new WatchedProcess(pid, pidfd, isChild: true)
            : throw new Win32Exception(Marshal.GetLastPInvokeError(), $"Child {pid} cannot be watched; pidfd needs Linux 5.3");
    }

    /// <summary>Sends a signal; false if the process has exited.</summary>
    public bool Signal(int signal)
    {
        // Once closed, the descriptor's number may be reused for another process.
        lock (_closing)
            return !_closed && !HasExited && LibC.PidfdSendSignal(_pidfd, signal) == 0;
    }

    /// <summary>Kills the process (SIGKILL); false if it has exited.</summary>
    public bool Kill() => Signal(LibC.SigKill);

    /// <summary>Kills the process and waits until it is gone.</summary>
    /// <returns>False if it still exists after the timeout, for example because it is blocked on a storage.</returns>
    public async Task<bool> KillAndWaitAsync(TimeSpan timeout, TimeProvider time)
    {
        Kill();
        return await Exited.IsCompletedWithinAsync(timeout, time).ConfigureAwait(false);
    }

    /// <summary>A duplicate of one of its descriptors; null if the process has exited, or the kernel refuses.</summary>
    internal SafeFileHandle? TakeCopy(int descriptor)
    {
        lock (_closing)
            return !_closed && LibC.PidfdGetfd(_pidfd, descriptor) is >= 0 and var copy
                ? new SafeFileHandle(copy, ownsHandle: true)
                : null;
    }

    private void Close()
    {
        lock (_closing)
        {
            _closed = true;
            LibC.Close(_pidfd);
        }
    }
}
