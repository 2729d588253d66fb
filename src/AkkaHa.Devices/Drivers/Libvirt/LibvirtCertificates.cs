using System.Text.RegularExpressions;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// The one directory from which libvirt's QEMUs load their certificates, anew for each migration. It is used only while
/// nobody else has put certificates there.
/// </summary>
/// <param name="files">libvirt's files.</param>
/// <param name="qemuUser">Finds the user that QEMU runs as; null if it is the daemon's.</param>
/// <param name="time">The clock.</param>
internal sealed class LibvirtCertificates(LibvirtFiles files, Func<Task<uint?>> qemuUser, TimeProvider time)
{
    private const string Header = "# Written by AkkaHa for live migration. It leaves other certificates alone.\n";
    private const string IdentityFile = "akkaha-identity";
    private const string DefaultDirectory = "/etc/pki/qemu";
    private const string MigrationDirectory = "/etc/pki/libvirt-migrate";

    private const UnixFileMode Readable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    // By then no source still waits to use its ticket, so a former node's tickets can be made worthless.
    private static readonly TimeSpan ReplacedWhenUnusedFor = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private TaskCompletionSource _released = new();
    private MigrationTicket? _presented;
    private int _users;

    /// <summary>Prepares this host to receive a guest.</summary>
    /// <exception cref="IOException">The directory has someone else's certificates, or cannot be written.</exception>
    public async Task<MigrationTicket> OfferAsync()
    {
        var user = await qemuUser().ConfigureAwait(false);
        lock (_lock)
        {
            var (directory, now) = (OwnDirectory(), time.GetUtcNow().UtcDateTime);
            var file = Path.Combine(directory, IdentityFile);
            var isInUse = (now - File.GetLastWriteTimeUtc(file)).Duration() < ReplacedWhenUnusedFor;
            var identity = (isInUse ? IdentityIn(directory) : null) ?? MigrationIdentity.Create();
            Replace(file, identity.Encode(), isPublic: false, owner: null);
            File.SetLastWriteTimeUtc(file, now);
            Write(directory, identity.Files, user);
            return identity.Ticket;
        }
    }

    /// <summary>
    /// Makes this host's QEMUs present a ticket until the result is disposed. The directory holds one ticket, so this
    /// waits until migrations to other hosts have loaded theirs.
    /// </summary>
    /// <exception cref="IOException">The directory has someone else's certificates, or cannot be written.</exception>
    public async Task<IDisposable> PresentAsync(MigrationTicket ticket, CancellationToken cancellationToken)
    {
        var user = await qemuUser().ConfigureAwait(false);
        while (true)
        {
            Task released;
            lock (_lock)
            {
                if (_presented is null || _presented == ticket)
                {
                    Write(OwnDirectory(), ticket.Files, user);
                    if (_users++ == 0)
                        (_presented, _released) = (ticket, new(TaskCreationOptions.RunContinuationsAsynchronously));
                    return new Use(this);
                }

                released = _released.Task;
            }

            await released.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static MigrationIdentity? IdentityIn(string directory) =>
        Path.Combine(directory, IdentityFile) is var file && File.Exists(file)
            ? MigrationIdentity.Decode(File.ReadAllText(file))
            : null;

    // A QEMU may read the file at any moment, so it has its owner and mode before it gets its name.
    private static void Replace(string path, string text, bool isPublic, uint? owner) => AtomicFile.Write(
        path, text, FileStyle.GuestState with { Mode = isPublic ? Readable : null, Owner = owner, DraftSuffix = null });

    private string OwnDirectory()
    {
        var path = ConfiguredDirectory();
        var directory = files.Local(path);
        AtomicFile.CreateDirectory(directory, Readable | FileStyle.Searchable);
        return Directory.EnumerateFiles(directory, "*.pem")
            .All(file => File.ReadAllText(file).StartsWith(Header, StringComparison.Ordinal))
            ? directory
            : throw new IOException($"{path} holds certificates that AkkaHa has not written");
    }

    // The rules of libvirt's qemu_conf.c.
    private string ConfiguredDirectory()
    {
        var file = files.Local(files.DriverSettings);
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        string? Setting(string key) =>
            Regex.Match(text, $"""^\s*{key}\s*=\s*["'](.+?)["']""", RegexOptions.Multiline) is { Success: true } found
                ? found.Groups[1].Value
                : null;
        return Setting("migrate_tls_x509_cert_dir")
            ?? (Directory.Exists(files.Local(MigrationDirectory)) ? MigrationDirectory : null)
            ?? Setting("default_tls_x509_cert_dir")
            ?? DefaultDirectory;
    }

    private void Write(string directory, Dictionary<string, string> contents, uint? user)
    {
        // Guests may arrive and leave at the same time, and both directions read this file.
        string?[] trusted =
            [contents[MigrationTicket.AuthorityFile], IdentityIn(directory)?.Ticket.Authority, _presented?.Authority];
        contents[MigrationTicket.AuthorityFile] = string.Concat(trusted.Distinct());
        foreach (var (name, content) in contents)
        {
            var isKey = name.EndsWith("-key.pem", StringComparison.Ordinal);
            Replace(Path.Combine(directory, name), Header + content, isPublic: !isKey, isKey ? user : null);
        }
    }

    private sealed class Use(LibvirtCertificates owner) : IDisposable
    {
        private bool _hasEnded;

        public void Dispose()
        {
            lock (owner._lock)
            {
                (var isLast, _hasEnded) = (!_hasEnded && --owner._users == 0, true);
                if (!isLast)
                    return;
                owner._presented = null;
                owner._released.SetResult();
            }
        }
    }
}
