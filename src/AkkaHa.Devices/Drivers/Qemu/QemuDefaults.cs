using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Qemu;

/// <summary>What a new guest gets of this host's QEMU where its definition says nothing.</summary>
internal static partial class QemuDefaults
{
    private const string ProcessorFile = "/proc/cpuinfo";

    // From this version on QEMU emulates AVX2 and what else belongs to the third level.
    private static readonly Version _emulatesAvx2 = new(7, 2);

    /// <summary>The versioned type behind the one of the settings; null where QEMU does not tell.</summary>
    /// <param name="machine">The type of the settings: <c>pc</c>.</param>
    /// <param name="help">What <c>-M help</c> prints: <c>pc  Standard PC (i440FX + PIIX, 1996) (alias of pc-i440fx-7.2)</c>.</param>
    public static string? Machine(string machine, string help)
    {
        var line = help.Split('\n').FirstOrDefault(l => l.Split(' ', 2)[0] == machine);
        return line is null ? null : Alias().Match(line) is { Success: true } alias ? alias.Groups[1].Value : machine;
    }

    /// <summary>The highest level that the host's processor has, or that QEMU emulates; null for a program whose guests have 32 bits.</summary>
    public static string? Cpu(string program, string accelerator, string version)
    {
        if (Path.GetFileName(program).Contains("i386", StringComparison.Ordinal))
            return null;
        if (accelerator != "kvm")
        {
            var found = Number().Match(version);
            return CpuModel.Level(found.Success && Version.Parse(found.Value) >= _emulatesAvx2 ? 3 : 2) + CpuModel.Aes;
        }

        var flags = File.Exists(ProcessorFile) ? File.ReadLines(ProcessorFile).FirstOrDefault(l => l.StartsWith("flags", StringComparison.Ordinal)) : null;
        return flags is null ? null : CpuModel.LevelOf(flags.Split(' ').ToHashSet(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\(alias of ([^)]+)\)", RegexOptions.CultureInvariant)]
    private static partial Regex Alias();

    [GeneratedRegex(@"\d+\.\d+", RegexOptions.CultureInvariant)]
    private static partial Regex Number();
}
