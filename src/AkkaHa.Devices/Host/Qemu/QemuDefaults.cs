using System.Text.RegularExpressions;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>The defaults that this host's QEMU gives a new guest.</summary>
internal static partial class QemuDefaults
{
    private const string CpuInfoFile = "/proc/cpuinfo";

    // From this version on, QEMU emulates AVX2 and the rest of x86-64-v3.
    private static readonly Version _emulatesAvx2 = new(7, 2);

    /// <summary>
    /// The versioned machine type that the configured one resolves to; null if QEMU does not list it.
    /// </summary>
    /// <param name="machine">The configured type, such as <c>pc</c>.</param>
    /// <param name="help">The output of <c>-M help</c>: <c>pc  Standard PC (…) (alias of pc-i440fx-7.2)</c>.</param>
    public static string? Machine(string machine, string help)
    {
        var line = help.Split('\n').FirstOrDefault(l => l.Split(' ', 2)[0] == machine);
        return line is null ? null : Alias().Match(line) is { Success: true } alias ? alias.Groups[1].Value : machine;
    }

    /// <summary>The highest x86-64 level that the host's CPU has or QEMU emulates; null for a 32-bit QEMU.</summary>
    public static string? Cpu(string program, string accelerator, string version)
    {
        if (Path.GetFileName(program).Contains("i386", StringComparison.Ordinal))
            return null;
        if (accelerator != "kvm")
        {
            var found = Number().Match(version);
            return CpuModel.Level(found.Success && Version.Parse(found.Value) >= _emulatesAvx2 ? 3 : 2) + CpuModel.Aes;
        }

        var flags = File.Exists(CpuInfoFile)
            ? File.ReadLines(CpuInfoFile).FirstOrDefault(l => l.StartsWith("flags", StringComparison.Ordinal))
            : null;
        return flags is null ? null : CpuModel.LevelOf(flags.Split(' ').ToHashSet(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\(alias of ([^)]+)\)", RegexOptions.CultureInvariant)]
    private static partial Regex Alias();

    [GeneratedRegex(@"\d+\.\d+", RegexOptions.CultureInvariant)]
    private static partial Regex Number();
}
