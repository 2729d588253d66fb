namespace AkkaHa.Node.Settings;

/// <summary>An invalid configuration. The message names the file, the position and what was expected.</summary>
public sealed class SettingsException : Exception
{
    /// <summary>Creates the exception.</summary>
    public SettingsException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with its cause.</summary>
    public SettingsException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
