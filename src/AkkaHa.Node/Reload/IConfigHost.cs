using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>What a <see cref="ConfigStore"/> needs from its machine and daemon.</summary>
internal interface IConfigHost
{
    /// <summary>Whether peers prove who they are, so that files may be exchanged with them.</summary>
    bool AuthenticatesPeers { get; }

    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Null if the file does not exist.</summary>
    byte[]? Read(string path);

    /// <summary>Replaces a file atomically and durably; only its owner can read it.</summary>
    void Write(string path, byte[] content);

    void Delete(string path);

    IEnumerable<string> List(string directory);

    /// <summary>What would newly fail on this machine with the next settings and these new secrets, by path.</summary>
    IEnumerable<string> Check(NodeSettings running, NodeSettings next, IReadOnlyDictionary<string, byte[]> secrets);

    void Activate(NodeSettings settings);

    void Retire();
}
