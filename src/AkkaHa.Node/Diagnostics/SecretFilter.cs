using System.Net;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Diagnostics;

/// <summary>
/// Removes secrets from a text: those in this node's settings and secret files, and whatever has the form of one.
/// AkkaHa logs none itself, but it quotes the output of tools, scripts and web servers.
/// </summary>
internal sealed partial class SecretFilter
{
    private const string Hidden = ReportedSettings.Hidden;
    private const int MaxFileBytes = 64 * 1024;

    // Shorter values that are not known to be secrets are mostly ordinary words, such as "status".
    private const int MinUncertainLength = 7;

    private static readonly char[] Separators = [.. " \t\r\n\"'=:;,/?&@#"];
    private static readonly string[] SecretFileKeys = ["password-file", "key-file", "keyring", "api.users"];

    private readonly string[] _secrets;
    private readonly HashSet<string> _ownWords;

    public SecretFilter(NodeSettings settings)
    {
        var hidden = ReportedSettings.HiddenValues(settings).ToList();
        var certain = hidden.Where(setting => SharedText.IsSecret(setting.Key)).Select(setting => setting.Value)
            .Concat(SecretFiles(settings).SelectMany(file => LinesOf(file))).ToList();
        var values = hidden.ConvertAll(setting => setting.Value);
        // A plugin or a command may be given a file with a secret under any name.
        var given = values.Where(Path.IsPathFullyQualified).SelectMany(file => LinesOf(file, onlyIfPrivate: true));
        List<string> all = [.. certain, .. values, .. given];
        var parts = all.Where(value => !Path.Exists(value)).SelectMany(value => value.Split(Separators));
        var uncertain = all.Concat(parts.Where(IsUnusual))
            .Where(value => value.Length >= MinUncertainLength && !IPAddress.TryParse(value, out _));
        _secrets =
        [
            .. certain.Concat(uncertain).Select(secret => secret.Trim()).Where(secret => secret.Length > 0)
                .SelectMany(secret => new[] { secret, Uri.EscapeDataString(secret), Uri.UnescapeDataString(secret) })
                .Distinct().OrderByDescending(secret => secret.Length),
        ];
        _ownWords = OwnWords.Among(_secrets, settings);
    }

    public string Apply(string text)
    {
        text = _secrets.Aggregate(
            text, (rest, secret) => _ownWords.Contains(secret) ? HideAsPassword(rest, secret) : Hide(rest, secret));
        text = Credential().Replace(text, Hidden);
        text = UrlLogin().Replace(text, $"://{Hidden}@");
        text = UrlPath().Replace(text, $"$1/{Hidden}");
        text = SecretText.QemuOption().Replace(text, $"$1{Hidden}");
        return Assignment().Replace(text, $"$1{Hidden}");
    }

    // A gap in one of our own sentences would tell a reader the word that is missing.
    private static string HideAsPassword(string text, string word) => Regex.Replace(
        text, $"""(?<=(?: -[Pp] |(?i:--passw(?:or)?d |passw(?:or)?d: ?))['"]?|(?i:passw(?:or)?d) ['"]){word}\b""", Hidden);

    // A short password, such as "a", must not be cut out of every word.
    private static string Hide(string text, string secret) => secret.Length >= MinUncertainLength
        ? text.Replace(secret, Hidden, StringComparison.Ordinal)
        : Regex.Replace(text, $"(?<![A-Za-z0-9<]){Regex.Escape(secret)}(?![A-Za-z0-9>])", Hidden);

    // A part of a URL or a command line that is no plain word or host name.
    private static bool IsUnusual(string part) =>
        part.Length >= 16 || !part.All(c => char.IsAsciiLetterLower(c) || c is '-' or '.');

    public static IEnumerable<string> SecretFiles(NodeSettings settings)
    {
        var named =
            from setting in SettingsDiff.Values(settings)
            where SecretFileKeys.Any(key => setting.Key.EndsWith(key, StringComparison.Ordinal))
                || setting.Key.Contains(".secret-files.", StringComparison.Ordinal)
            from path in ReportedSettings.Texts(setting.Value)
            select path;
        // The directory also has the previous passwords, which older log lines may quote.
        var directory = Path.Combine(Path.GetDirectoryName(settings.File) ?? "", ConfigFiles.SecretPrefix);
        return named.Union(
            settings.File is not null && Directory.Exists(directory) ? Directory.GetFiles(directory) : []);
    }

    private static IEnumerable<string> LinesOf(string path, bool onlyIfPrivate = false)
    {
        try
        {
            var file = new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
            // A device has no length. It must not be opened: that would arm a watchdog.
            if (file is not { Exists: true, Length: > 0 and <= MaxFileBytes }
                || (onlyIfPrivate && file.UnixFileMode.HasFlag(UnixFileMode.OtherRead)))
                return [];
            var text = File.ReadAllText(file.FullName);
            return text.Contains('\0', StringComparison.Ordinal) ? [] : text.Split('\n');
        }
        // What this process cannot read, it cannot have logged.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }

    [GeneratedRegex(
        @"-----BEGIN [A-Z ]*PRIVATE KEY-----[A-Za-z0-9+/=\s]*(-----END [A-Z ]*PRIVATE KEY-----)?|akkaha_[0-9a-f]{64}"
        + @"|pbkdf2-sha512:\S+|\bAQ[A-Za-z0-9+/]{36}==|(?<=\b(Bearer|Authorization: Basic) )[\w.~+/=-]{8,}")]
    private static partial Regex Credential();

    [GeneratedRegex(@"://[^\s/:@]*[:%][^\s/]*@|(?<=https?)://[^\s/]*@")]
    private static partial Regex UrlLogin();

    [GeneratedRegex(@"(https?://[^\s/?#""']+)[/?#][^\s""']+")]
    private static partial Regex UrlPath();

    [GeneratedRegex(
        @"((?:passw(?:or)?d|passphrase|secret|token|key|community|data|string)[""']?(?:=|"": ?))"
        + @"(?:'[^'\n]*'|""[^""\n]*""|(?:,,|[^\s,])+)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Assignment();
}
