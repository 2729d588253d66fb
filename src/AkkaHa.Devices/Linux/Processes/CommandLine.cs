using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A process's command line, and what it says if the process is a QEMU. Reads no files.</summary>
/// <param name="arguments">The program and its arguments; none if the process is gone or inaccessible.</param>
internal sealed class CommandLine(string[] arguments)
{
    // The prefix of the file that backs guest memory, if QEMU was given a directory for it.
    private const string MemoryFilePrefix = "qemu_back_mem.";

    public IReadOnlyList<string> Arguments => arguments;

    public bool IsMissing => arguments.Length == 0;

    /// <summary>Whether it is only the short name of a process that was killed, or whose memory is locked.</summary>
    public bool IsNameAlone => arguments.Length == 1;

    public bool IsComplete => arguments.Length > 1;

    /// <summary>The guest's name; empty if it has none.</summary>
    public string GuestName => QemuOptions.Parts(ValueOf("-name") ?? "").Select(part => part.Split('=', 2))
        .FirstOrDefault(part => part is [_] or ["guest", _])?[^1] ?? "";

    public Guid? Uuid => Guid.TryParse(ValueOf("-uuid"), out var uuid) ? uuid : null;

    /// <summary>Whether QEMU was started as the target of a migration, which may have ended long ago.</summary>
    public bool IsIncoming => ValueOf("-incoming") is not null;

    /// <summary>The writable disks. A network disk has no path.</summary>
    public IReadOnlyList<DiskIdentity> WrittenDisks => field ??= [.. DiskUse.WrittenBy(arguments)];

    public IEnumerable<string> WrittenPaths => WrittenDisks.Select(disk => disk.Path).OfType<string>();

    /// <summary>
    /// Whether it names all disks that the guest boots with. A rescue system has none, and boots from a CD or a kernel.
    /// One that starts paused does not count: it may get disks through its monitor before it boots.
    /// </summary>
    public bool NamesAllBootDisks =>
        (WrittenDisks.Count > 0 || (BootsFromOtherMedium && !StartsPaused)) && ValueOf("-readconfig") is null;

    /// <summary>
    /// Whether it may be a migration target that looks like a writer while it waits. A target opens -drive files for
    /// writing only when it resumes. It may open -blockdev files so at once, and its use of network disks is invisible.
    /// </summary>
    public bool MayWaitAsWriter =>
        IsIncoming && (ValueOf("-blockdev") is not null || WrittenDisks.Any(disk => disk.Path is null));

    private bool BootsFromOtherMedium =>
        arguments.Any(argument => argument.TrimStart('-') is "cdrom" or "kernel") || Mentions("media=cdrom");

    private bool StartsPaused => arguments.Any(argument => argument.TrimStart('-') is "S" or "preconfig" or "incoming");

    /// <summary>The value of an option, which QEMU also accepts with two dashes; null if there is none.</summary>
    public string? ValueOf(string option) =>
        ValueAfter(Array.FindIndex(arguments, argument => argument == option || argument == "-" + option));

    /// <summary>The value of an option in exactly this spelling, for recognizing a generated command line.</summary>
    public string? ExactValueOf(string option) => ValueAfter(Array.IndexOf(arguments, option));

    public bool Has(string argument) => arguments.Contains(argument);

    public bool Mentions(string text) => arguments.Any(argument => IsIn(argument, text));

    /// <summary>Whether an argument has a text, in any of the spellings that QEMU's options need for it.</summary>
    public static bool IsIn(string argument, string text) =>
        Spellings(text).Any(spelling => argument.Contains(spelling, StringComparison.Ordinal));

    /// <summary>Whether it has a path other than as part of a longer one: /dev/vg/web2 is not /dev/vg/web.</summary>
    public bool Mentions(string path, IReadOnlyList<string> otherPaths) => arguments.Any(argument => IsIn(
        otherPaths.Where(other => other.Contains(path, StringComparison.Ordinal)).SelectMany(Spellings)
            .Aggregate(argument, (rest, longer) => rest.Replace(longer, " ", StringComparison.Ordinal)),
        path));

    /// <summary>The index of the first argument that mentions one of these paths; past the end if none does.</summary>
    public int PositionOf(IEnumerable<string> paths) =>
        arguments.TakeWhile(argument => !paths.Any(path => IsIn(argument, path))).Count();

    public bool HasArgumentEndingIn(string text) =>
        Spellings(text).Any(end => arguments.Any(argument => argument.EndsWith(end, StringComparison.Ordinal)));

    /// <summary>Whether a file backs the guest's memory.</summary>
    public bool IsMemoryFile(string path) =>
        Path.GetFileName(path).StartsWith(MemoryFilePrefix, StringComparison.Ordinal)
        || ValueOf("-mem-path") == path
        || (Mentions("mem-path=") && arguments.SelectMany(QemuOptions.Parts).Contains($"mem-path={path}"))
        || Mentions($"\"mem-path\":\"{InJson(path)}\"");

    private static string[] Spellings(string text) =>
        text.AsSpan().ContainsAny(",\"\\") ? [text, QemuOptions.Escape(text), InJson(text)] : [text];

    private static string InJson(string text) =>
        text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);

    private string? ValueAfter(int index) => index >= 0 && index + 1 < arguments.Length ? arguments[index + 1] : null;
}
