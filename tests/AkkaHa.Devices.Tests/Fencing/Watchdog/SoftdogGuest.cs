using System.Globalization;
using System.Text;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>
/// A QEMU guest with Debian's cloud kernel, its <c>softdog</c>, and AkkaHa's own feeder program with the .NET runtime
/// of this test.
/// </summary>
internal static class SoftdogGuest
{
    private const int OwnerReadsAndRuns = 0x8000 | 0x1C0;

    /// <summary>Runs the guest until it resets or powers off, and kills it on timeout.</summary>
    /// <returns>What it wrote to its console, and how QEMU ended.</returns>
    public static async Task<(string Console, ToolResult Qemu)> RunAsync(TempFolder folder, string kernel, int timeoutSeconds, TimeSpan patience)
    {
        await Real.RunAsync("gcc", "-static", "-O1", $"-DTIMEOUT={timeoutSeconds}", "-o", folder["init"], Path.Combine(AppContext.BaseDirectory, "Assets/softdog-init.c"));
        var modules = Directory.GetFiles(Path.Combine(kernel, "lib/modules"), "*.ko", SearchOption.AllDirectories)
            .Where(file => Path.GetFileName(file) is "softdog.ko" or "watchdog.ko" or "virtio_blk.ko" || Path.GetFileName(Path.GetDirectoryName(file)) == "virtio");
        await File.WriteAllBytesAsync(folder["initrd"], Archive([folder["init"], .. modules]));
        await MakeDiskAsync(folder);
        var qemu = await Real.Tools.RunAsync(new ToolCommand(
            "qemu-system-x86_64",
            [
                // Its clock counts its own instructions, so that a busy host does not look like a feeder that is late.
                "-accel", "tcg", "-icount", "shift=2", "-M", "pc", "-cpu", "max", "-m", "512", "-nodefaults", "-display", "none", "-no-reboot",
                "-kernel", Directory.GetFiles(Path.Combine(kernel, "boot"), "vmlinuz-*").Single(), "-initrd", folder["initrd"],
                "-append", "console=ttyS0 quiet panic=-1 rdinit=/init", "-serial", $"file:{folder["console"]}",
                "-drive", $"file={folder["disk"]},format=raw,if=virtio",
            ],
            patience));
        return (await File.ReadAllTextAsync(folder["console"]), qemu);
    }

    /// <summary>The program, its runtime and their shared libraries, at the paths that the loader searches.</summary>
    public static async Task MakeDiskAsync(TempFolder folder, params string[] tools)
    {
        var runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        var dotnet = Path.GetFullPath(Path.Combine(runtime, "../../.."));
        var root = folder["root"];
        foreach (var place in (string[])["dev", "proc", "tmp", "app", "dotnet/host"])
            Directory.CreateDirectory(Path.Combine(root, place));
        await Real.RunAsync("cp", "-r", Path.Combine(dotnet, "host/fxr"), Path.Combine(root, "dotnet/host"));
        foreach (var type in (Type[])[typeof(object), typeof(Microsoft.AspNetCore.Http.HttpContext)])
        {
            var framework = Path.GetDirectoryName(type.Assembly.Location)!;
            var copy = Directory.CreateDirectory(Path.Combine(root, "dotnet", Path.GetRelativePath(dotnet, framework)));
            await Real.RunAsync("cp", "-rT", framework, copy.FullName);
        }

        await Real.RunAsync("cp", Path.Combine(dotnet, "dotnet"), Path.Combine(root, "dotnet"));
        await Real.RunAsync("cp", "-r", AppContext.BaseDirectory + ".", Path.Combine(root, "app"));
        var linked = await Real.RunAsync(
            "ldd", [.. tools, .. new[] { "libcoreclr.so", "libclrjit.so", "libSystem.Native.so" }
            .Select(f => Path.Combine(runtime, f))]);
        var libraries = linked.Output.Split((char[])[' ', '\t', '\n']).Where(word => word.StartsWith('/') && !word.EndsWith(':')).Distinct();
        foreach (var library in libraries.Concat(tools))
        {
            Directory.CreateDirectory(root + Path.GetDirectoryName(library));
            File.Copy(library, root + library, overwrite: true);
        }

        using (var disk = File.Create(folder["disk"]))
            disk.SetLength(400L * 1024 * 1024);
        await Real.RunAsync("mkfs.ext4", "-q", "-O", "^has_journal", "-d", root, folder["disk"]);
        Directory.Delete(root, recursive: true);
    }

    /// <summary>
    /// An initial file system for the kernel (Documentation/driver-api/early-userspace/buffer-format.rst, "newc").
    /// </summary>
    public static byte[] Archive(IEnumerable<string> files)
    {
        using var archive = new MemoryStream();
        foreach (var file in files)
            Add(Path.GetFileName(file), OwnerReadsAndRuns, File.ReadAllBytes(file));
        Add("TRAILER!!!", 0, []);
        return archive.ToArray();

        void Add(string name, int mode, byte[] content)
        {
            int[] fields = [0, mode, 0, 0, 1, 0, content.Length, 0, 0, 0, 0, name.Length + 1, 0];
            archive.Write(Encoding.ASCII.GetBytes("070701" + string.Concat(fields.Select(f => f.ToString("X8", CultureInfo.InvariantCulture))) + name + "\0"));
            Align();
            archive.Write(content);
            Align();
        }

        void Align() => archive.Write(new byte[(4 - (archive.Length % 4)) % 4]);
    }
}
