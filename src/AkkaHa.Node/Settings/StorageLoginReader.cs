using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;

namespace AkkaHa.Node.Settings;

/// <summary>Reads how a Ceph pool or an iSCSI target is reached.</summary>
internal static class StorageLoginReader
{
    private const string UserPrefix = "client.";

    /// <summary>Null for a storage that is configured by its path alone.</summary>
    public static CephAccess? Ceph(Section section)
    {
        if (HasOnlyPath(section, "pool", "namespace", "monitors", "user", "keyring", "config-file"))
            return null;
        return CephLogin(section, Word(section, "pool", @"/:@\", "vms")) with
        {
            Namespace = section.Has("namespace") ? Word(section, "namespace", @"/:@\", "production") : "",
        };
    }

    public static CephAccess CephLogin(Section section, string pool)
    {
        var user = Optional(section, "user");
        return new CephAccess(pool)
        {
            Monitors = section.Has("monitors") ? Monitors(section) : null,
            User = user?.StartsWith(UserPrefix, StringComparison.Ordinal) == true ? user[UserPrefix.Length..] : user,
            Keyring = OptionalFile(section, "keyring"),
            ConfigFile = OptionalFile(section, "config-file"),
        };
    }

    /// <summary>Null for a storage that is configured by its path alone.</summary>
    public static IscsiAccess? Iscsi(Section section)
    {
        if (HasOnlyPath(section, "portal", "target", "user", "password-file", "initiator-name"))
            return null;
        if (section.Has("path"))
            throw section.Wrong(
                "path", "is for a target that the host logs in to; set either path, or portal and target");
        if (section.Has("user") != section.Has("password-file"))
        {
            var missing = section.Has("user") ? "password-file" : "user";
            throw section.Wrong(missing, "is missing; CHAP needs both user and password-file");
        }

        var portal = HostText.Bracketed(Word(section, "portal", "/@?, ", "10.0.0.9:3260"));
        return new IscsiAccess(portal, Word(section, "target", "/@? ", "iqn.2026-01.com.example:vms"))
        {
            User = Optional(section, "user"),
            PasswordFile = OptionalFile(section, "password-file"),
            InitiatorName = Optional(section, "initiator-name"),
        };
    }

    private static bool HasOnlyPath(Section section, params string[] loginKeys) =>
        section.Has("path") && !loginKeys.Any(section.Has);

    private static string Monitors(Section section) =>
        section.Texts("monitors") is { IsEmpty: false } monitors && !monitors.Exists(string.IsNullOrWhiteSpace)
            ? string.Join(';', monitors)
            : throw section.Wrong("monitors", "lacks an address; expected a list such as [ceph1, ceph2, ceph3]");

    // The error does not repeat the value, which may be a URL with a password.
    private static string Word(Section section, string key, string forbidden, string example)
    {
        var text = section.Text(key);
        return text.AsSpan().IndexOfAny(forbidden) is >= 0 and var at
            ? throw section.Wrong(key, $"must not contain '{text[at]}'; expected a value such as \"{example}\"")
            : text;
    }

    private static string? Optional(Section section, string key) => section.Has(key) ? section.Text(key) : null;

    private static string? OptionalFile(Section section, string key)
    {
        var path = Optional(section, key);
        return path is null || Path.IsPathFullyQualified(path)
            ? path
            : throw section.Wrong(key, "must be the absolute path of a file");
    }
}
