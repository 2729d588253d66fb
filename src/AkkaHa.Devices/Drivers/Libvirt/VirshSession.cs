using System.ComponentModel;
using System.Text;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// A <c>virsh</c> that is connected in advance and waits for one command. Starting one takes tens of milliseconds, and
/// far more on a busy host. It does not tell whether the command succeeded.
/// </summary>
internal sealed class VirshSession : IDisposable
{
    private readonly ChildProcess _virsh;

    private VirshSession(ChildProcess virsh) => _virsh = virsh;

    /// <summary>Connects; null if virsh cannot be started. It exits with the daemon, when its input ends.</summary>
    public static VirshSession? Open(LibvirtSettings settings)
    {
        // virsh saves its history there. A session's libvirt may be found by the same variable.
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

    /// <summary>Sends the command, and waits for its end or the timeout.</summary>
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
            // It has exited, as when libvirt was away.
        }
    }

    public void Dispose()
    {
        _virsh.Process.Kill();
        _virsh.Dispose();
    }
}
