using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Tests.Linux.Processes;

public sealed class LockFileTests : IDisposable
{
    private const int DuplicateCloseOnExec = 1030;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_lock_is_exclusive()
    {
        using var first = LockFile.TryTake(_folder["a.lock"]);
        using var second = LockFile.TryTake(_folder["a.lock"]);

        Assert.NotNull(first);
        Assert.Null(second);
    }

    [Fact]
    public void A_lock_that_was_given_up_is_free_while_a_starting_child_still_has_its_descriptor()
    {
        var first = LockFile.TryTake(_folder["a.lock"])!;
        // As after a fork, both descriptors share one open file description.
        using var ofChild = new SafeFileHandle(Fcntl((int)first.Handle.DangerousGetHandle(), DuplicateCloseOnExec, 0), ownsHandle: true);
        Assert.False(ofChild.IsInvalid);

        first.Dispose();

        using var second = LockFile.TryTake(_folder["a.lock"]);
        Assert.NotNull(second);
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Fcntl(int descriptor, int command, nint argument);
}
