using System.Collections.Immutable;

namespace AkkaHa.Devices;

/// <summary>
/// One object of the configuration, as drivers and fence devices read it. A missing or invalid value throws an error
/// that names its file and line. A key that nothing reads is refused as a typo.
/// </summary>
internal interface ISettingsSection
{
    bool Has(string key);

    string Text(string key);

    /// <summary>One of the choices, ignoring case.</summary>
    string Choice(string key, params string[] choices);

    bool Flag(string key);

    /// <summary>Whether a setting that normally has a value is set to off.</summary>
    bool IsOff(string key);

    int Number(string key, int min, int max);

    long Bytes(string key);

    TimeSpan Duration(string key, TimeSpan min, TimeSpan max);

    /// <summary>A duration; null for <c>auto</c>.</summary>
    TimeSpan? DurationOrAuto(string key, TimeSpan min, TimeSpan max);

    ImmutableList<string> Texts(string key);

    /// <summary>An object with arbitrary keys and string values.</summary>
    ImmutableSortedDictionary<string, string> TextsByKey(string key);

    ISettingsSection Child(string key);

    /// <summary>Accepts keys that are valid but not read, because another setting makes them irrelevant.</summary>
    void Allow(params IEnumerable<string> keys);

    /// <summary>An error about a key, to be thrown.</summary>
    Exception Wrong(string key, string what);
}
