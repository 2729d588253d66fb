using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Starts programs from a thread with a descriptor table of its own. A child gets a copy of its parent thread's table,
/// and closing a file on a share flushes it, even on exec. A child of an ordinary thread therefore never starts while
/// this process has a file open on a hung share.
/// </summary>
/// <remarks>
/// The runtime's own descriptors are missing from that table, so the thread must never compile, load or allocate
/// anything. It only makes C calls on behalf of other threads.
/// </remarks>
internal sealed unsafe class SpawnThread
{
    private const nint Unshare = 2, BlockSignals = 0;
    private const int FirstOrdinaryDescriptor = 3;

    // The child's standard input is always replaced, so no descriptor that it needs has this number.
    private const int OwnProcess = 0;

    // A start hangs if its own program or log is on a hung share. The next one then gets another thread.
    private static readonly TimeSpan BusyWait = TimeSpan.FromMilliseconds(250);

    private static readonly nint Syscall = Function("syscall");
    private static readonly nint Duplicate = Function("dup3");
    private static readonly nint PosixSpawn = Function("posix_spawn");
    private static readonly nint SetPriority = Function("setpriority");
    private static readonly nint SetSignalMask = Function("pthread_sigmask");

    private static readonly BlockingCollection<SpawnThread> _idle = [];
    private static volatile bool _isAnyStarted;

    // It is never freed, because the thread never ends.
    private readonly Mailbox* _mailbox = (Mailbox*)NativeMemory.AllocZeroed((nuint)sizeof(Mailbox));
    private readonly bool _hasOwnTable;
    private int _nice = LibC.GetPriority(0, 0);

    private SpawnThread()
    {
        _ = LibC.SemaphoreInit(_mailbox->Asked, 0, 0);
        _ = LibC.SemaphoreInit(_mailbox->Answered, 0, 0);
        var (mailbox, wait, post) = ((nint)_mailbox, Function("sem_wait"), Function("sem_post"));
#pragma warning disable RS0030 // Its descriptor table makes the thread useless for anything else.
        new Thread(() => Serve((Mailbox*)mailbox, wait, post), 256 * 1024) { IsBackground = true, Name = "spawn" }
            .UnsafeStart();
#pragma warning restore RS0030

        // The runtime's signal handlers write to a pipe. This first call also has the runtime prepare the whole loop.
        var signals = stackalloc long[16];
        new Span<long>(signals, 16).Fill(-1);
        Call(SetSignalMask, BlockSignals, (nint)signals);

        // The kernel does not copy the descriptors that it is to close, apart from the lowest 64. Before Linux 5.9, or
        // in a container that forbids these calls, the thread keeps the common table.
        _hasOwnTable = CanCopyDescriptors() && CloseOrdinaryDescriptors(Unshare);
        if (_hasOwnTable && !MoveTo(OwnProcess, Call(Syscall, LibC.SysPidfdOpen, Environment.ProcessId)))
            throw new Win32Exception(LibC.EMFile, "Cannot prepare a thread that starts programs");
    }

    /// <summary>Calls <c>posix_spawn</c>, and returns its error number.</summary>
    /// <param name="pid">The child.</param>
    /// <param name="descriptors">All descriptors to which the file actions refer.</param>
    /// <param name="actions">The file actions.</param>
    /// <param name="attributes">The attributes.</param>
    /// <param name="arguments">The arguments, beginning with the program's path.</param>
    /// <param name="environment">The environment.</param>
    public static int Spawn(
        out int pid, IEnumerable<int> descriptors, void* actions, void* attributes, byte** arguments,
        byte** environment)
    {
        var child = 0;
        var thread = Take();
        try
        {
            thread.FollowPriority();
            var errno = !thread._hasOwnTable || descriptors.All(thread.Import)
                ? thread.Call(
                    PosixSpawn, (nint)(&child), (nint)arguments[0], (nint)actions, (nint)attributes, (nint)arguments,
                    (nint)environment)
                : LibC.EMFile;
            pid = child;
            return errno;
        }
        finally
        {
            if (thread._hasOwnTable)
                thread.CloseOrdinaryDescriptors(flags: 0);
            _idle.Add(thread);
        }
    }

    private static SpawnThread Take()
    {
        if (_idle.TryTake(out var thread, _isAnyStarted ? BusyWait : TimeSpan.Zero))
            return thread;
        _isAnyStarted = true;
        try
        {
            return new SpawnThread();
        }
        catch (OutOfMemoryException)
        {
            // .NET reports the limit on processes like this.
            throw new Win32Exception(LibC.EAgain, "Cannot create a thread that starts programs");
        }
    }

    private static bool CanCopyDescriptors()
    {
        var self = LibC.PidfdOpen(Environment.ProcessId);
        var copy = LibC.PidfdGetfd(self, self);
        LibC.Close(self);
        return LibC.Close(copy) == 0;
    }

    private static nint Function(string name) => NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);

    // Fully compiled at once, since tiered compilation would recompile the loop on this thread.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Serve(Mailbox* mailbox, nint wait, nint post)
    {
        var given = mailbox->Arguments;
        while (true)
        {
            if (((delegate* unmanaged<void*, int>)wait)(mailbox->Asked) != 0)
                continue;
            var function = (delegate* unmanaged<long, long, long, long, long, long, int>)mailbox->Function;
            mailbox->Result = function(given[0], given[1], given[2], given[3], given[4], given[5]);
            ((delegate* unmanaged<void*, int>)post)(mailbox->Answered);
        }
    }

    private int Call(nint function, params ReadOnlySpan<nint> arguments)
    {
        _mailbox->Function = function;
        for (var i = 0; i < Mailbox.MaxArguments; i++)
            _mailbox->Arguments[i] = i < arguments.Length ? arguments[i] : 0;
        _ = LibC.SemaphorePost(_mailbox->Asked);
        while (LibC.SemaphoreWait(_mailbox->Answered) != 0)
        {
            // A signal has interrupted the wait.
        }

        return _mailbox->Result;
    }

    // A child inherits the priority of a thread, and the watchdog feeder raises that of only one.
    private void FollowPriority()
    {
        var nice = LibC.GetPriority(0, 0);
        if (nice != _nice && Call(SetPriority, 0, 0, nice) == 0)
            _nice = nice;
    }

    private bool Import(int descriptor) =>
        MoveTo(descriptor, Call(Syscall, LibC.SysPidfdGetfd, OwnProcess, descriptor));

    private bool MoveTo(int number, int descriptor) => descriptor == number
        || (descriptor >= 0
            && Call(Duplicate, descriptor, number, LibC.OCloseOnExec) >= 0
            && Call(Syscall, LibC.SysCloseRange, descriptor, descriptor) == 0);

    private bool CloseOrdinaryDescriptors(nint flags) =>
        Call(Syscall, LibC.SysCloseRange, FirstOrdinaryDescriptor, -1, flags) == 0;

    [StructLayout(LayoutKind.Sequential)]
    private struct Mailbox
    {
        public const int MaxArguments = 6;

        // Larger than sem_t of any C library for Linux.
        public fixed long Asked[16];
        public fixed long Answered[16];
        public fixed long Arguments[MaxArguments];
        public nint Function;
        public int Result;
    }
}
