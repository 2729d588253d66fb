using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>A user with all groups, for asking the kernel what that user may open. Needs root.</summary>
internal sealed unsafe partial class FileIdentity(uint user, uint group)
{
    public const int Reach = 0, Read = 4, ReadWrite = 6;

    private const int MaxGroups = 1024;
    private const int EntryBytes = 16384;
    private const int CurrentDirectory = -100;
    private const int AsEffectiveUser = 0x200;
    private const int GetDumpable = 3, SetDumpable = 4;
    private const nint SysFaccessat2 = 439;

    private readonly uint[] _groups = GroupsOf(user, group);

    public static FileIdentity Root { get; } = new(0, 0);

    public uint User => user;

    public uint Group => group;

    // The C library's setgroups would change all threads.
    private static nint SysSetGroups => RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 159 : 116;

    /// <summary>The errno with which this user is refused; 0 for none. It opens nothing, but may hang.</summary>
    public int Refusal(string path, int mode)
    {
        if (user == 0)
            return Ask(path, mode);
        var own = stackalloc uint[MaxGroups];
        var (ownCount, dumpable) = (GetGroups(MaxGroups, own), Control(GetDumpable, 0));
        fixed (uint* groups = _groups)
        {
            if (ownCount < 0 || SetThreadGroups(SysSetGroups, _groups.Length, groups) != 0)
                return 0;
        }

        var (formerGroup, formerUser) = (SetFileSystemGroup(group), SetFileSystemUser(user));
        try
        {
            return Ask(path, mode);
        }
        finally
        {
            _ = SetFileSystemUser(formerUser);
            _ = SetFileSystemGroup(formerGroup);
            _ = SetThreadGroups(SysSetGroups, ownCount, own);
            // The kernel forbids core dumps of a process that has changed its identity.
            _ = Control(SetDumpable, dumpable);
        }
    }

    [LibraryImport("libc", EntryPoint = "setfsuid")]
    public static partial uint SetFileSystemUser(uint user);

    [LibraryImport("libc", EntryPoint = "setfsgid")]
    public static partial uint SetFileSystemGroup(uint group);

    private static int Ask(string path, int mode) =>
        Access(SysFaccessat2, CurrentDirectory, path, mode, AsEffectiveUser) == 0 ? 0 : Marshal.GetLastPInvokeError();

    private static uint[] GroupsOf(uint user, uint group)
    {
        var (entry, count) = (default(LibC.UserEntry), MaxGroups);
        var buffer = stackalloc byte[EntryBytes];
        var groups = stackalloc uint[MaxGroups];
        return user != 0 && LibC.GetUser(user, &entry, buffer, EntryBytes, out var found) == 0 && found != 0
            && GetGroupList(entry.Name, group, groups, &count) >= 0
            ? new Span<uint>(groups, count).ToArray()
            : [group];
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Access(nint number, nint directory, string path, nint mode, nint flags);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SetThreadGroups(nint number, nint count, uint* groups);

    [LibraryImport("libc", EntryPoint = "getgroups")]
    private static partial int GetGroups(int count, uint* groups);

    [LibraryImport("libc", EntryPoint = "getgrouplist")]
    private static partial int GetGroupList(nint name, uint group, uint* groups, int* count);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nint value);
}
