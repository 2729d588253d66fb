namespace AkkaHa.Devices.Host;

/// <summary>Ends this machine at once, past all services and file systems, by the kernel's own trigger (Documentation/admin-guide/sysrq.rst).</summary>
/// <param name="path">The trigger; a lab machine has a file for it, which the lab reads.</param>
public sealed class SysRq(string path)
{
    /// <summary>The kernel's own file.</summary>
    public const string KernelTrigger = "/proc/sysrq-trigger";

    /// <summary>Switches off.</summary>
    public const string Off = "o";

    /// <summary>Resets.</summary>
    public const string Reset = "b";

    /// <summary>Gives the order; on a sound kernel nothing runs after it.</summary>
    /// <param name="order"><see cref="Off"/> or <see cref="Reset"/>.</param>
    /// <returns>Null if the kernel took it, else why not.</returns>
    public string? Give(string order)
    {
        try
        {
            // Not truncated and not made: the kernel's trigger is there, and a lab's file is too.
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
