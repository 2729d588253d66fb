namespace AkkaHa.Devices.Storage.Iscsi;

/// <summary>How QEMU's own initiator reaches an iSCSI target.</summary>
/// <param name="Portal"><c>HOST</c> or <c>HOST:PORT</c>.</param>
/// <param name="Target">The target's IQN.</param>
internal sealed record IscsiAccess(string Portal, string Target)
{
    /// <summary>The CHAP user; null without CHAP.</summary>
    public string? User { get; init; }

    /// <summary>The file that holds the CHAP secret; null without CHAP.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>The initiator name that the target's ACL expects; null for QEMU's default.</summary>
    public string? InitiatorName { get; init; }

    /// <summary>The target's URL, without a LUN.</summary>
    public string Url => $"iscsi://{Portal}/{Target}";

    /// <summary>The options of QEMU's iSCSI driver for the login, each after a comma.</summary>
    /// <param name="prefix">What precedes each option's name.</param>
    /// <param name="secretId">The id of QEMU's object that holds the secret.</param>
    internal string LoginOptions(string prefix, string secretId) =>
        Option(prefix + "initiator-name", InitiatorName) + Option(prefix + "user", User)
        + Option(prefix + "password-secret", PasswordFile is null ? null : secretId);

    /// <summary>One option for QEMU, after a comma; empty without a value.</summary>
    internal static string Option(string key, string? value) =>
        value is null ? "" : $",{key}={value.Replace(",", ",,", StringComparison.Ordinal)}";
}
