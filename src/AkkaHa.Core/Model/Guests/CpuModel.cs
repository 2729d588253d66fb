using System.Globalization;

namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// Guest CPU models: QEMU's own, and the x86-64 psABI levels that distributions are built for. QEMU's default is below
/// <c>x86-64-v2</c>, and RHEL 9 does not boot on it.
/// </summary>
internal static class CpuModel
{
    /// <summary>Follows a level on hosts that accelerate AES-GCM. No level includes these flags.</summary>
    internal const string Aes = ",+aes,+pclmulqdq";

    private const string Prefix = "x86-64-v";

    // The flags that each level adds, as /proc/cpuinfo and QEMU name them. Every current x86-64 host has 'cx16',
    // 'lahf_lm' and all older flags.
    private static readonly (string[] Host, string[] Qemu)[] _levels =
    [
        ([], []),
        (["pni", "ssse3", "sse4_1", "sse4_2", "popcnt", "cx16", "lahf_lm"],
            ["pni", "ssse3", "sse4.1", "sse4.2", "popcnt", "cx16", "lahf_lm"]),
        (["avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "abm", "movbe", "xsave"],
            ["avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "abm", "movbe", "xsave"]),
        (["avx512f", "avx512bw", "avx512cd", "avx512dq", "avx512vl"],
            ["avx512f", "avx512bw", "avx512cd", "avx512dq", "avx512vl"]),
    ];

    /// <summary>The level by its number, from 1 to 4.</summary>
    public static string Level(int number) => Prefix + number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The highest level of a CPU with these kernel flags, plus AES if it supports that.</summary>
    public static string LevelOf(IReadOnlySet<string> flags) =>
        Level(Math.Max(1, _levels.TakeWhile(level => level.Host.All(flags.Contains)).Count()))
        + (flags.Contains("aes") && flags.Contains("pclmulqdq") ? Aes : "");

    /// <summary>The default model for a new guest.</summary>
    /// <param name="nodes">Each node's default model; null if a node reports none.</param>
    /// <returns>The model that all share, or their highest common level; null if there is neither.</returns>
    public static string? Common(IReadOnlyCollection<string?> nodes)
    {
        if (nodes.Count == 0 || nodes.Contains(null))
            return null;
        if (nodes.Distinct(StringComparer.Ordinal).Take(2).Count() == 1)
            return nodes.First();
        var levels = nodes.Select(model => Number(model!.Replace(Aes, "", StringComparison.Ordinal))).ToList();
        var allHaveAes = nodes.All(model => model!.EndsWith(Aes, StringComparison.Ordinal));
        return levels.Contains(null) ? null : Level(levels.Min()!.Value) + (allHaveAes ? Aes : "");
    }

    /// <summary>The model for QEMU: a level is expanded into its flags, any other model is unchanged.</summary>
    public static string ForQemu(string model)
    {
        var parts = model.Split(',', 2);
        return Number(parts[0]) is { } level
            ? string.Concat(_levels.Take(level).SelectMany(l => l.Qemu).Select(flag => $",+{flag}").Prepend("qemu64"))
                + (parts.Length > 1 ? "," + parts[1] : "")
            : model;
    }

    private static int? Number(string? model) =>
        model is { Length: 9 } && model.StartsWith(Prefix, StringComparison.Ordinal) && model[^1] is >= '1' and <= '4'
            ? model[^1] - '0'
            : null;
}
