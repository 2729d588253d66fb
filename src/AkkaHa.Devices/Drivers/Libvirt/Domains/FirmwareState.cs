using System.Xml.Linq;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// A domain's UEFI variables and TPM state, if libvirt keeps them on the local disk. They are replicated with the
/// definition: moving them to shared storage would need a guest restart, and swtpm 0.7 cannot migrate from there.
/// </summary>
internal sealed class FirmwareState(LibvirtFiles files, XElement domain)
{
    private const string Nvram = "UEFI variables";
    private const string JsonStore = "UEFI variable store";
    private const string Tpm = "TPM state";

    /// <summary>The local files by role. Files on shared storage are omitted.</summary>
    public IReadOnlyDictionary<string, string> Paths { get; } =
        PathsOf(files, domain).Where(file => !files.IsShared(file.Path)).ToDictionary();

    public static IEnumerable<XElement> TpmEmulators(XElement domain) =>
        domain.Devices("tpm").Elements("backend").Where(backend => backend.Get("type") == "emulator");

    /// <summary>Whether each file is on shared storage. A committed value overrides this host's mounts.</summary>
    public Dictionary<string, bool> Sharing(Dictionary<string, bool>? committed) =>
        PathsOf(files, domain).ToDictionary(
            file => file.Path,
            file => committed is not null && committed.TryGetValue(file.Path, out var isShared)
                ? isShared
                : !Paths.ContainsKey(file.Role));

    /// <summary>The files that the guest would find blank or stale here, because this host's mounts differ.</summary>
    public IEnumerable<string> Mismatches(DomainBundle bundle) =>
        Sharing(bundle.StateSharing).Except(Sharing(null)).Select(file =>
            $"{file.Key} must be on {(file.Value ? "shared" : "local")} storage (use the same mounts on all hosts)");

    public string Stamp() => files.Stamp(Paths.Values);

    /// <summary>
    /// Reads the files. A file that is missing, or empty after a power cut, keeps its committed content.
    /// </summary>
    public Dictionary<string, byte[]> Read(Dictionary<string, byte[]>? committed)
    {
        var stamp = Stamp();
        var state = new Dictionary<string, byte[]>();
        foreach (var (role, path) in Paths)
        {
            if ((ReadFile(path) ?? committed?.GetValueOrDefault(role)) is { } content)
                state[role] = content;
        }

        // A concurrent write may have torn the copy. The changed stamp makes the next poll read again.
        return stamp == Stamp() ? state : committed ?? state;
    }

    /// <summary>Writes the files that differ. libvirt sets their owner when it starts the domain.</summary>
    public void Write(Dictionary<string, byte[]> state)
    {
        foreach (var (role, path) in Paths)
        {
            if (state.TryGetValue(role, out var content) && !content.AsSpan().SequenceEqual(ReadFile(path)))
                AtomicFile.Write(files.Local(path), content, FileStyle.GuestState);
        }
    }

    /// <summary>Gives another domain the state that this one would start with. That may read a share.</summary>
    public void CopyTo(XElement other, Dictionary<string, byte[]> replicated)
    {
        var own = PathsOf(files, domain).ToDictionary();
        foreach (var (role, path) in PathsOf(files, other).Where(file => own.ContainsKey(file.Role)))
        {
            if ((replicated.GetValueOrDefault(role) ?? ReadFile(own[role])) is { } content)
                AtomicFile.Write(files.Local(path), content, FileStyle.GuestState);
        }
    }

    private byte[]? ReadFile(string path) =>
        new FileInfo(files.Local(path)) is { Exists: true, Length: > 0 } file ? File.ReadAllBytes(file.FullName) : null;

    private static IEnumerable<(string Role, string Path)> PathsOf(LibvirtFiles files, XElement domain)
    {
        var os = domain.Element("os");
        var nvram = os?.Element("nvram");
        var isUefi = os.Get("firmware") == "efi" || os.Get("loader", "type") == "pflash";
        if (os?.Element("varstore") is { } store)
        {
            yield return (JsonStore, store.Get("path") ?? files.Varstore(domain.DomainName()));
        }
        else if (isUefi && os.Get("loader", "stateless") != "yes" && nvram.Get("type") is null or "file")
        {
            var named = nvram.Get("source", "file") ?? nvram?.Value.Trim();
            yield return (Nvram, string.IsNullOrEmpty(named) ? files.Nvram(domain.DomainName()) : named);
        }

        if (TpmEmulators(domain).FirstOrDefault() is not { } backend)
            yield break;
        var (directory, file) = backend.Get("version") == "1.2" ? ("tpm1.2", "tpm-00") : ("tpm2", "tpm2-00");
        var source = backend.Get("source", "path") ?? $"{files.Tpm(domain.Element("uuid")?.Value ?? "")}/{directory}";
        yield return (Tpm, backend.Get("source", "type") == "file" ? source : $"{source}/{file}.permall");
    }
}
