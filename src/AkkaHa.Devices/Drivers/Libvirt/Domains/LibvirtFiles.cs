using System.Net.Sockets;
using System.Web;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// The files in which libvirt keeps a domain on this host. Their modification times reveal every change, unlike
/// libvirt's events: creating or deleting a snapshot sends none, and neither does a write to UEFI variables or a TPM.
/// </summary>
internal sealed class LibvirtFiles(LibvirtSettings settings)
{
    /// <summary>The <see cref="Stamp"/> of a file that does not exist.</summary>
    public const string Missing = "0";

    private const FileAttributes NoFile = (FileAttributes)(-1);
    private const int SolSocket = 1;
    private const int SoPeerCred = 17;

    private readonly bool _isSession = new Uri(settings.Uri).AbsolutePath == "/session";
    private readonly string? _socket = HttpUtility.ParseQueryString(new Uri(settings.Uri).Query)["socket"];
    private string? _root;

    public string Definitions => $"{Configuration}/qemu";

    public string Secrets => $"{Configuration}/secrets";

    public string DriverSettings => $"{Configuration}/qemu.conf";

    private string Configuration => _isSession ? $"{Xdg("XDG_CONFIG_HOME", ".config")}/libvirt" : "/etc/libvirt";

    private static string SessionLogs => $"{Xdg("XDG_CACHE_HOME", ".cache")}/libvirt/qemu/log";

    public string Data => _isSession ? Definitions : "/var/lib/libvirt/qemu";

    public string Definition(string name) => $"{Definitions}/{name}.xml";

    public string Autostart(string name) => $"{Definitions}/autostart/{name}.xml";

    public string Statuses => _isSession ? $"{Xdg("XDG_RUNTIME_DIR", ".cache")}/libvirt/qemu/run" : "/run/libvirt/qemu";

    public string Status(string name) => $"{Statuses}/{name}.xml";

    public string[] Logs(string name) => _isSession
        ? [$"{SessionLogs}/{name}.log", $"{SessionLogs}/{name}-swtpm.log"]
        : [$"/var/log/libvirt/qemu/{name}.log", $"/var/log/swtpm/libvirt/qemu/{name}-swtpm.log"];

    /// <summary>The directory of a running domain, in which even a confined QEMU may create files.</summary>
    /// <exception cref="IOException">The domain does not run.</exception>
    public string PrivateDirectory(string name) =>
        DomainElements.Parse(File.ReadAllText(Local(Status(name)))).Get("libDir", "path")
        ?? throw new IOException($"libvirt's status of {name} names no directory");

    /// <summary>The URI of a daemon's administration socket.</summary>
    public string AdminUri(string daemon) => $"{daemon}://{new Uri(settings.Uri).AbsolutePath}"
        + (_socket is null ? "" : $"?socket={_socket.Replace("-sock", "-admin-sock", StringComparison.Ordinal)}");

    public string ManagedSave(string name) => $"{Data}/save/{name}.save";

    public string Snapshots(string name) => $"{Data}/snapshot/{name}";

    public string Checkpoints(string name) => $"{Data}/checkpoint/{name}";

    public string Nvram(string name) => $"{Data}/nvram/{name}_VARS.fd";

    public string Varstore(string name) => $"{Data}/varstore/{name}.json";

    public string Tpm(string uuid) => _isSession ? $"{Data}/swtpm/{uuid}" : $"/var/lib/libvirt/swtpm/{uuid}";

    /// <summary>Maps a path as libvirt sees it to one for this process. libvirt may run in a container.</summary>
    /// <exception cref="IOException">libvirt does not run.</exception>
    public string Local(string path)
    {
        if (_socket is null)
            return path;
        if (_root is null || !Directory.Exists(_root + "/etc"))
            _root = RootOfPeer(_socket);
        return _root + path;
    }

    /// <summary>A value that changes whenever one of the files is written, created or removed.</summary>
    public string Stamp(params IEnumerable<string> paths) =>
        string.Join(' ', paths.Select(path => new FileInfo(Local(path)))
            .Select(file => file.Attributes != NoFile ? file.LastWriteTimeUtc.Ticks : 0));

    /// <summary>
    /// A value that changes with any domain's files, and with these others; null if libvirt's files are hidden. libvirt
    /// replaces a file by renaming a new one, which changes the directory.
    /// </summary>
    public string? StampOfAll(IEnumerable<string> others)
    {
        IEnumerable<string> Below(string parent) => Directory.Exists(Local(parent))
            ? Directory.EnumerateDirectories(Local(parent)).Select(each => $"{parent}/{Path.GetFileName(each)}")
            : [];
        var metadata = Below($"{Data}/snapshot").Concat(Below($"{Data}/checkpoint"));
        return Directory.Exists(Local(Statuses))
            ? Stamp([Definitions, $"{Definitions}/autostart", Statuses, .. metadata, .. others])
            : null;
    }

    /// <summary>Whether other nodes see the same file. Follows symbolic links, but never accesses a share.</summary>
    public bool IsShared(string path) => SharedPaths.IsShared(path, settings.SharedDirectories, Local);

    private static string RootOfPeer(string path)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Blocking = false;
            socket.Connect(new UnixDomainSocketEndPoint(path));
            var credentials = new byte[3 * sizeof(int)];
            socket.GetRawSocketOption(SolSocket, SoPeerCred, credentials);
            return BitConverter.ToInt32(credentials) is > 0 and var process ? $"/proc/{process}/root" : "";
        }
        catch (SocketException e)
        {
            throw new LibvirtUnreachableException($"failed to connect to the hypervisor at {path}: {e.Message}");
        }
    }

    public static string Xdg(string variable, string fallback) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } directory
            ? directory
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), fallback);
}
