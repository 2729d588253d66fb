using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Operator;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The storages of a new cluster, by name. Each is a directory, <c>rbd:POOL[:OPTION=VALUE…]</c>, or
/// on a <see cref="SetupSan">SAN</see>.
/// </summary>
internal static partial class SetupStorages
{
    private const string Option = "--storage";
    private const string None = "none";

    /// <summary>Takes the storages given on the command line, or else offers those found on this host.</summary>
    /// <exception cref="FormatException">The option is invalid, or <paramref name="accept"/> has refused it.</exception>
    public static async Task<SetupAnswers> ChooseAsync(
        string[] given, Questions? questions, Func<ImmutableSortedDictionary<string, string>, SetupAnswers> accept)
    {
        if (given.Length > 0)
            return accept(Parse(given));
        var tools = new ToolRunner(SystemClock.Instance);
        var pools = await StorageDiscovery.CephPoolsAsync("/etc/ceph", tools).ConfigureAwait(false);
        var san = await SetupSan.FindAsync().ConfigureAwait(false);
        var found = Offers(StorageDiscovery.SharedMounts(Mounts.Table()), pools, san);
        // A path that was found may contain a separator, so the offer is not parsed.
        var offer = string.Join(", ", found.Select(each => $"{each.Key}={each.Value}").DefaultIfEmpty(None));
        return await questions.AskOrDefaultAsync(
            $"Shared storages (nfs=/mnt/vm, ceph=rbd:POOL, san=lvm:GROUP, or {None})",
            typed => accept(typed == offer ? found : Parse(typed)),
            offer).ConfigureAwait(false);
    }

    /// <exception cref="FormatException">A storage is invalid.</exception>
    public static ImmutableSortedDictionary<string, string> Parse(params string[] typed) =>
        SetupAnswers.StorageLocations(typed is [None] ? [] : typed, Option);

    /// <summary>Gives each storage that was found a unique name.</summary>
    public static ImmutableSortedDictionary<string, string> Offers(
        IEnumerable<string> mounts, IEnumerable<CephAccess> pools,
        params IEnumerable<(string Name, string Location)> san)
    {
        var offers = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var mount in mounts)
            Add(Path.GetFileName(mount), mount);
        foreach (var pool in pools)
            Add(pool.Pool, $"{RbdPath.Prefix}{pool.Pool}:id={pool.User}:keyring={pool.Keyring}");
        foreach (var (name, location) in san)
            Add(name, location);
        return offers.ToImmutable();

        void Add(string wanted, string location)
        {
            var stem = string.Concat(wanted.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
            var name = stem;
            for (var number = 2; !offers.TryAdd(name, location); number++)
                name = FormattableString.Invariant($"{stem}{number}");
        }
    }

    /// <summary>The settings of a Ceph pool; null if the location is not a pool.</summary>
    /// <exception cref="FormatException">The location starts with <c>rbd:</c> but is malformed.</exception>
    public static string? CephSettings(string location)
    {
        if (!location.StartsWith(RbdPath.Prefix, StringComparison.Ordinal))
            return null;
        if (PoolPattern().Match(location) is not { Success: true } pool || pool.Groups.Values.Any(g => g.Captures.Count > 1))
        {
            throw new FormatException(
                $"{Option}: a Ceph pool is NAME=rbd:POOL[/NAMESPACE][:id=USER][:keyring=/FILE][:conf=/FILE].");
        }

        var settings =
            from part in pool.Groups.Values.Skip(1)
            where part.Success
            select $"{part.Name.Replace('_', '-')} = {Quoted(part.Value)}";
        return string.Join(", ", settings.Prepend("type = rbd"));
    }

    // The capture groups are named after the settings.
    [GeneratedRegex(
        @"\Arbd:(?<pool>[^/:@\\]+)(/(?<namespace>[^/:@\\]+))?"
        + @"(:id=(?<user>[^:]+)|:keyring=(?<keyring>/[^:]+)|:conf=(?<config_file>/[^:]+))*\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PoolPattern();
}
