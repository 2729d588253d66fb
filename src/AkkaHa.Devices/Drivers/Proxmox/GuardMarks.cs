using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Each node's file in pmxcfs that lists the kinds of guests that its <see cref="NodeGuard"/> covers. A node
/// without AkkaHa has none, and one with 0.5.0 may list only containers.
/// </summary>
internal sealed class GuardMarks(ProxmoxHost host)
{
    private Task<string?> _writing = Task.FromResult<string?>(null);

    /// <summary>The kinds that all these nodes guard.</summary>
    public static HashSet<ResourceKind> OfAll(ProxmoxHost host, IEnumerable<string> nodes)
    {
        HashSet<ResourceKind> kinds = [ResourceKind.Vm, ResourceKind.Ct];
        foreach (var words in nodes.Select(node => ProxmoxHost.Lines(PathOf(host, node))))
            kinds.RemoveWhere(kind => !words.Contains(Word(kind)));
        return kinds;
    }

    /// <summary>Writes this node's file in the background. Keep calling it: pmxcfs may block or refuse.</summary>
    public void Publish(IEnumerable<ResourceKind> kinds)
    {
        var text = string.Concat(kinds.Order().Select(kind => Word(kind) + "\n"));
        if (_writing.IsCompleted && !(_writing.IsCompletedSuccessfully && _writing.Result == text))
        {
            _writing = Task.Factory.StartNew(
                () => Write(text), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Deletes this node's file, if pmxcfs allows it.</summary>
    public Task RemoveAsync()
    {
        Publish([]);
        return _writing;
    }

    private string? Write(string text)
    {
        try
        {
            var path = PathOf(host, ProxmoxView.Read(host).Self);
            if (string.Concat(ProxmoxHost.Lines(path).Select(line => line + "\n")) == text)
                return text;
            if (text.Length == 0)
            {
                File.Delete(path);
                return text;
            }

            AtomicFile.Write(path, text, FileStyle.Pmxcfs);
            return text;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string PathOf(ProxmoxHost host, string node) => $"{host.Etc}/nodes/{node}/akkaha-guard";

    private static string Word(ResourceKind kind) => kind == ResourceKind.Vm ? "vm" : "ct";
}
