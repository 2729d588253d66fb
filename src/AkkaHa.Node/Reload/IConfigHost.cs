using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>What a <see cref="ConfigStore"/> needs from its host and daemon.</summary>
internal interface IConfigHost
{
    /// <summary>Whether peers are authenticated, so that files may be exchanged with them.</summary>
    bool AuthenticatesPeers { get; }

    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Null if the file does not exist.</summary>
    byte[]? Read(string path);

    /// <summary>Replaces a file atomically and durably; only its owner can read it.</summary>
    void Write(string path, byte[] content);

    void Delete(string path);

    IEnumerable<string> List(string directory);

    /// <summary>The new problems that the next settings and new secrets (by path) would cause on this host.</summary>
    IEnumerable<string> Check(NodeSettings running, NodeSettings next, IReadOnlyDictionary<string, byte[]> secrets);

    void Activate(NodeSettings settings);

    void Retire();
}
