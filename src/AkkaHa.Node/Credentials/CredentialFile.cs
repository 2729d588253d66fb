using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Node.Credentials;

/// <summary>The last book that a node knew, so that it refuses revoked nodes from its first connection on.</summary>
internal sealed class CredentialFile(string dataDirectory, Action<string> warn)
{
    private static readonly string Manifest = WireFormat.ManifestOf(new CredentialUpdate(0, 0, null, null));

    private readonly string _path = Path.Combine(dataDirectory, "credentials");

    public CredentialBook Read()
    {
        try
        {
            var stored = File.Exists(_path)
                ? (CredentialUpdate)WireFormat.Read(
                    Manifest, CheckedFile.ReadBytes(_path) ?? throw CheckedFile.Damaged(_path))
                : null;
            return stored?.Book ?? CredentialBook.Empty;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException
            or ArgumentException)
        {
            warn($"{_path} cannot be read, so revocations apply only once this node has joined: {e.Message}");
            return CredentialBook.Empty;
        }
    }

    public void Write(CredentialBook book)
    {
        try
        {
            AtomicFile.Write(_path, WireFormat.Write(new CredentialUpdate(0, 0, book, null)), FileStyle.CheckedSecret);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            warn($"{_path} cannot be written, so after a restart new revocations apply only once this node has "
                + $"joined: {e.Message}");
        }
    }
}
