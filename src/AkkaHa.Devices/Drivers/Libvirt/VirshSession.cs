using System.ComponentModel;
using System.Text;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// A <c>virsh</c> that is connected in advance and waits for one command, because starting one takes tens of
/// milliseconds, and far more on a busy host. It does not report whether the command succeeded.
/// </summary>
internal sealed class VirshSession : IDisposable
{
    private readonly ChildProcess _virsh;

    private VirshSession(ChildProcess virsh) => _virsh = virsh;

    /// <summary>Connects; null if virsh cannot start. virsh exits with the daemon, when its input closes.</summary>
    public static VirshSession? Open(LibvirtSettings settings)
    {
        // virsh saves its history in this directory. A session connection may need the variable to find libvirt.
        var isSystem = new Uri(settings.Uri).AbsolutePath == "/system";
        Dictionary<string, string?> cache = isSystem ? new() { ["XDG_CACHE_HOME"] = settings.RunDirectory } : [];
        try
        {
            return new VirshSession(ChildProcess.Start(new ChildOptions("virsh", ["--quiet", "--connect", settings.Uri])
            {
                Input = ChildStream.Pipe,
                Environment = cache,
            }));
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Sends the command, and waits until it finishes or times out.</summary>
    public async Task RunAsync(string command, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            _virsh.Input!.Write(Encoding.ASCII.GetBytes(command + "\n"));
            _virsh.Dispose();
            await _virsh.Process.Exited.IsCompletedWithinAsync(timeout, time, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // virsh has exited, for example because libvirt was down.
        }
    }

    public void Dispose()
    {
        _virsh.Process.Kill();
        _virsh.Dispose();
    }
}
