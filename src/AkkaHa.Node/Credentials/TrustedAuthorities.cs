using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Node.Credentials;

/// <summary>A node's <c>ca.pem</c>, and the authority's key beside it.</summary>
internal sealed class TrustedAuthorities(CertificateFiles files, TimeProvider time)
{
    /// <summary>Where <c>akkaha setup</c> puts the key, relative to the trusted <c>ca.pem</c>.</summary>
    public const string KeyDirectory = "authority";

    private const UnixFileMode Public =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly Lock _lock = new();

    /// <summary>The authority whose key is on this host; null for none.</summary>
    public CertificateAuthority? WithKey => Candidates.FirstOrDefault(found => found.Exists);

    private IEnumerable<CertificateAuthority> Candidates => Path.GetDirectoryName(files.Authority) is { } trusted
        ? [new(Path.Combine(trusted, KeyDirectory), time), new(trusted, time)]
        : [];

    private string RootsFile => files.Authority
        ?? throw new InvalidOperationException("akkaha.tls.authority is not set, so it trusts the system's authorities.");

    /// <summary>Trusts another authority too.</summary>
    public void Add(string rootPem)
    {
        using var root = X509Certificate2.CreateFromPem(rootPem);
        lock (_lock)
            Write(RootsFile, Others(root).Append(root));
    }

    /// <summary>Trusts only this authority, and keeps its key if one is given. Returns the others.</summary>
    /// <exception cref="InvalidOperationException">The node would be cut off, and nothing was changed.</exception>
    public ImmutableList<string> Keep(string rootPem, ReadOnlySpan<byte> key)
    {
        using var root = X509Certificate2.CreateFromPem(rootPem);
        lock (_lock)
        {
            if (CertificateStatus.ReasonToRefuse(files.Read() with { Trusted = [root] }) is { } reason)
                throw new InvalidOperationException($"Its certificate is not from the new authority: {reason}");
            var dropped = Others(root);
            Write(RootsFile, [root]);
            // Not deleted, because an operator may have put it here and use it elsewhere.
            foreach (var old in Candidates.Where(candidate => File.Exists(candidate.KeyFile)))
                File.Move(old.KeyFile, old.KeyFile + ".replaced", overwrite: true);
            if (!key.IsEmpty)
                Store(Candidates.First(), root, key);
            return [.. dropped.Select(old => $"'{old.Subject}' of {old.NotBefore.ToUniversalTime():yyyy-MM-dd}")];
        }
    }

    private static void Store(CertificateAuthority authority, X509Certificate2 root, ReadOnlySpan<byte> key)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(authority.KeyFile)!);
        Write(authority.CertificateFile, [root]);
        SecretFile.Replace(authority.KeyFile, key);
        authority.MarkShared();
    }

    private static void Write(string file, IEnumerable<X509Certificate2> roots)
    {
        var text = string.Concat(roots.Select(root => root.ExportCertificatePem() + "\n"));
        SecretFile.Replace(file, Encoding.ASCII.GetBytes(text));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, Public);
    }

    private List<X509Certificate2> Others(X509Certificate2 root)
    {
        X509Certificate2Collection all = [];
        all.ImportFromPemFile(RootsFile);
        return [.. all.Where(known => !known.RawData.SequenceEqual(root.RawData))];
    }
}
