using System.Security.Cryptography;
using System.Xml.Linq;
using AkkaHa.Devices.Host.Rehearsals;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>
/// Creates a rehearsal's qcow2 files. Those that get the data of an encrypted disk are encrypted too, with a key that
/// exists only in memory.
/// </summary>
internal sealed class ScratchImages(Workspace workspace, RehearsalVirsh virsh)
{
    private readonly string _key = RandomNumberGenerator.GetHexString(64);
    private Guid? _secret;

    public static bool IsEncrypted(XElement disk) => disk.Descendants("encryption").Any();

    /// <summary>Creates a file, and returns an element with the given name that refers to it.</summary>
    public async Task<XElement> CreateAsync(string element, string target, long bytes, bool isEncrypted)
    {
        workspace.AdmitOtherUsers();
        var file = workspace.NewFile($"{target}.qcow2");
        // The key is random, so stretching it would only stall the guest that opens the file.
        const string Luks = "encrypt.format=luks,encrypt.key-secret=key,encrypt.iter-time=1";
        string[] encryption = isEncrypted ? ["--object", "secret,id=key,file=/dev/stdin", "-o", Luks] : [];
        await RunQemuImgAsync(["create", "-f", "qcow2", .. encryption, file, $"{bytes}"]).ConfigureAwait(false);
        var source = CopyDomain.Element(element, "file", file);
        if (isEncrypted)
        {
            _secret ??= await DefineSecretAsync().ConfigureAwait(false);
            var secret = CopyDomain.Element("secret", "type", "passphrase", "uuid", $"{_secret}");
            source.Add(new XElement("encryption", new XAttribute("format", "luks"), secret));
        }

        return source;
    }

    private async Task RunQemuImgAsync(string[] arguments, int retries = 10)
    {
        try
        {
            await workspace.RequireAsync("qemu-img", arguments, _key).ConfigureAwait(false);
        }
        catch (IOException) when (retries > 0)
        {
            // qemu-img gives up if its first timing of the key derivation is shorter than the kernel's tick.
            await RunQemuImgAsync(arguments, retries - 1).ConfigureAwait(false);
        }
    }

    private async Task<Guid> DefineSecretAsync()
    {
        var uuid = new Guid(RandomNumberGenerator.GetBytes(16));
        var xml = $"<secret ephemeral='yes' private='yes'><uuid>{uuid}</uuid></secret>";
        workspace.OnUndo($"{virsh.InShell} secret-undefine {uuid}");
        await virsh.Client.RunAsync(["secret-define", "/dev/stdin"], xml).ConfigureAwait(false);
        await virsh.Client.RunAsync(["secret-set-value", $"{uuid}", "--file", "/dev/stdin", "--plain"], _key)
            .ConfigureAwait(false);
        return uuid;
    }
}
