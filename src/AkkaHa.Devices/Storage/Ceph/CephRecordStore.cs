using System.Text;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Keeps each owner record in an object of the pool. It takes no lock that a dead node could leave.</summary>
internal sealed class CephRecordStore(CephAccess access) : IRecordStore
{
    private const int LimitBytes = 65536;
    private const int SpareBytes = 256;

    private readonly CephPool _pool = CephPool.Of(access);

    public IDisposable? Enter() => null;

    public string Describe(string name) => _pool.Describe(ObjectOf(name));

    public string? Read(string name) => Decode(_pool.Read(ObjectOf(name), LimitBytes));

    public bool TryUpdate(string name, Func<string?, string?> update)
    {
        var found = _pool.Read(ObjectOf(name), LimitBytes);
        if (update(Decode(found)) is not { } text)
            return true;
        // A full pool lets no object grow, so each has room for a longer record.
        var length = Encoding.UTF8.GetByteCount(text);
        var size = found?.Length >= length ? found.Length : length + SpareBytes;
        var data = Encoding.UTF8.GetBytes(text + new string(' ', size - length));
        return found is null ? _pool.TryCreate(ObjectOf(name), data) : _pool.TryReplace(ObjectOf(name), found, data);
    }

    public void Delete(string name) => _pool.Use(
        ceph => ceph.Check(LibCeph.Remove(ceph.Pool, ObjectOf(name)), $"remove {Describe(name)}"));

    private static string ObjectOf(string name) => $"akkaha.{name}.owner";

    private static string? Decode(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes).TrimEnd(' ');
}
