using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node;

/// <summary>The configuration section of a custom driver or fence device.</summary>
/// <remarks>
/// Read it in the constructor: a key that has not been read by then is refused as a typo. A missing or invalid value
/// throws a <see cref="SettingsException"/> that names its source.
/// </remarks>
public sealed class PluginSettings
{
    private readonly Section _section;

    internal PluginSettings(Section section) => _section = section;

    /// <summary>Whether an optional key is set.</summary>
    public bool Has(string key) => _section.Has(Key(key));

    /// <summary>A non-empty string.</summary>
    public string GetString(string key) => _section.Text(Key(key));

    /// <summary>A switch: on, off, true or false.</summary>
    public bool GetBoolean(string key) => _section.Flag(Key(key));

    /// <summary>An integer in a range.</summary>
    public int GetInt32(string key, int min = int.MinValue, int max = int.MaxValue) =>
        _section.Number(Key(key), min, max);

    /// <summary>A duration such as 500ms or 2s.</summary>
    public TimeSpan GetDuration(string key) => _section.Duration(Key(key), TimeSpan.Zero, TimeSpan.MaxValue);

    /// <summary>A list of strings.</summary>
    public IReadOnlyList<string> GetList(string key) => _section.Texts(Key(key));

    /// <summary>An object with arbitrary keys and string values.</summary>
    public IReadOnlyDictionary<string, string> GetMap(string key) => _section.TextsByKey(Key(key));

    /// <summary>A nested object.</summary>
    public PluginSettings GetSection(string key) => new(_section.Child(Key(key)));

    /// <summary>The first line of the file that the key names. Only its owner may have access to the file.</summary>
    public string ReadSecretFile(string key) => SecretFile.Problem(GetString(key)) is { } problem
        ? throw Invalid(key, $"cannot be used: {problem}")
        : SecretFile.Read(GetString(key));

    /// <summary>An error about a key, to be thrown: <c>Invalid("url", "must use https")</c>.</summary>
    public SettingsException Invalid(string key, string problem) => _section.Wrong(Key(key), problem);

    private string Key(string key) => _section.Spelled(key);
}
