using System.Buffers;
using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>Hides the secrets that a guest's definition can bring into a text, and keeps the rest readable.</summary>
internal static partial class SecretText
{
    public const string Hidden = "<hidden>";

    // Each form below has one of these, and most texts have none.
    private static readonly SearchValues<string> Signs =
        SearchValues.Create(["@", "=", "?", "\"", ": -"], StringComparison.Ordinal);

    public static string Hide(string text)
    {
        if (!text.AsSpan().ContainsAny(Signs))
            return text;
        text = QemuOption().Replace(text, $"$1{Hidden}");
        text = UrlLogin().Replace(text, $"://{Hidden}@");
        text = UrlQuery().Replace(text, $"$1{Hidden}");
        return Option().Replace(text, $"$1{Hidden}");
    }

    /// <summary>QEMU repeats an option that it refuses, and a guest's extra arguments can be anything.</summary>
    [GeneratedRegex(@"(\b(?:qemu-system-\w+|qemu-kvm|kvm): --?[\w-]+ ).+?(?=: |$)", RegexOptions.Multiline)]
    public static partial Regex QemuOption();

    // USER:PASSWORD@, or USER%PASSWORD@ for iSCSI, where the password is not escaped. HOST:PORT is no login.
    [GeneratedRegex(@"://[^\s/:%\[]*(?:%|:(?!\d+(?:[/?\s,;'"")]|[.:]\s|[.:]?$)|\s))[^\n@]*@(?:[^\s/@]*@)*")]
    private static partial Regex UrlLogin();

    // A signed URL carries its credentials in the query.
    [GeneratedRegex(@"((?:https?|ftps?)://[^\s?""']+\?)[^\s""']+")]
    private static partial Regex UrlQuery();

    // As in rbd:pool/image:key=…, file.password=… or json:{"password":"…"}.
    [GeneratedRegex(
        @"((?:passw(?:or)?d|passphrase|secret|cookie|(?<=[,:.?&""])key)(?:=|""\s*:\s*(?="")))"
        + @"(?:""(?:\\.|[^""\n])*""|(?:,,|[^\s,])+)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Option();
}
