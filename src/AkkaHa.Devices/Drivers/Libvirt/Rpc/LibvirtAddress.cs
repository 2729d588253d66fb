using System.Collections.Specialized;
using System.Web;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>The socket that a local URI stands for, by the rules of libvirt's <c>remote_sockets.c</c>.</summary>
internal sealed class LibvirtAddress(string uri)
{
    private readonly string _path = new Uri(uri).AbsolutePath;
    private readonly NameValueCollection _query = HttpUtility.ParseQueryString(new Uri(uri).Query);

    /// <summary>The URI that the daemon opens.</summary>
    public string Name => _query["name"] ?? $"qemu://{_path}";

    /// <summary>Whether it is a user's daemon, which its first client starts.</summary>
    public bool IsStartedByClients => _path == "/session" && !Environment.IsPrivilegedProcess;

    /// <summary>It is found anew for each connection, since a host may change to the modular daemons.</summary>
    public string Socket() => _query["socket"] ?? SocketIn(IsStartedByClients ? UserDirectory : "/run/libvirt");

    internal string SocketIn(string directory)
    {
        var modular = $"{directory}/virtqemud-sock";
        var isModular = _query["mode"] == "direct" || (_query["mode"] != "legacy" && File.Exists(modular));
        return isModular ? modular : $"{directory}/libvirt-sock";
    }

    private static string UserDirectory => $"{LibvirtFiles.Xdg("XDG_RUNTIME_DIR", ".cache")}/libvirt";
}
