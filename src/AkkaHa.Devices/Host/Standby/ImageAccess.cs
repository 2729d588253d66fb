using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Standby;

/// <summary>How QEMU opens an image.</summary>
/// <param name="Qemu">Its user.</param>
/// <param name="Writes">Whether it opens the image for writing.</param>
/// <param name="ChangesOwner">Whether root gives the image to that user first.</param>
internal sealed record ImageAccess(FileIdentity Qemu, bool Writes, bool ChangesOwner)
{
    private const int EPerm = 1;
    private const int ERoFs = 30;

    /// <summary>Why QEMU would be refused; null if it would not, or the image is missing. May hang.</summary>
    public string? Refusal(string path)
    {
        var mode = Writes ? FileIdentity.ReadWrite : FileIdentity.Read;
        var errno = Qemu.Refusal(path, mode);
        var isDenied = errno == LibC.EAcces && !(ChangesOwner && OwnerMayOpen(path, mode));
        return isDenied || errno is EPerm or ERoFs ? LibC.Describe(errno) : null;
    }

    // A new owner still needs the directories and the owner's bits. A server that squashes root refuses the change.
    private bool OwnerMayOpen(string path, int mode)
    {
        const int OwnerBits = 6;
        return Qemu.Refusal(path, FileIdentity.Reach) == 0 && FileIdentity.Root.Refusal(path, mode) == 0
            && FileNumbers.OwnerOf(path) is var (owner, _) && owner != Qemu.User
            && !OperatingSystem.IsWindows() && (((int)File.GetUnixFileMode(path) >> OwnerBits) & mode) == mode;
    }
}
