using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>A user of this host, with the primary group.</summary>
internal sealed partial record UserAccount(string Name, uint Id, uint Group)
{
    private const int BufferLength = 16384;

    /// <summary>Looks a user up; null if there is none of that name.</summary>
    public static unsafe UserAccount? Find(string name)
    {
        var entry = default(Entry);
        var buffer = stackalloc byte[BufferLength];
        return GetUser(name, &entry, buffer, BufferLength, out var found) == 0 && found != 0
            ? new UserAccount(name, entry.Id, entry.Group)
            : null;
    }

    [LibraryImport("libc", EntryPoint = "getpwnam_r", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int GetUser(string name, Entry* entry, byte* buffer, nuint length, out nint found);

    // The start of struct passwd.
    [StructLayout(LayoutKind.Sequential, Size = 64)]
    private struct Entry
    {
        public nint Name;
        public nint Password;
        public uint Id;
        public uint Group;
    }
}
