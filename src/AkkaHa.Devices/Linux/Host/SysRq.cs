namespace AkkaHa.Devices.Linux.Host;

/// <summary>
/// Powers off or resets this host at once through the kernel's SysRq trigger, bypassing services and file systems
/// (Documentation/admin-guide/sysrq.rst).
/// </summary>
/// <param name="path">The trigger; a lab machine has a file for it, which the lab reads.</param>
internal sealed class SysRq(string path)
{
    /// <summary>The path of the kernel's trigger.</summary>
    public const string KernelTrigger = "/proc/sysrq-trigger";

    /// <summary>The command that powers the host off.</summary>
    public const string Off = "o";

    /// <summary>The command that resets the host.</summary>
    public const string Reset = "b";

    /// <summary>Sends the command. On a healthy kernel nothing runs after it.</summary>
    /// <param name="order"><see cref="Off"/> or <see cref="Reset"/>.</param>
    /// <returns>Null if the kernel accepted it; otherwise the reason.</returns>
    public string? Give(string order)
    {
        try
        {
            // Neither truncated nor created: the kernel's trigger always exists, and so does a lab's file.
            using var trigger = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            trigger.Write(System.Text.Encoding.ASCII.GetBytes(order));
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{path}: {e.Message}";
        }
    }
}
