using AkkaHa.Node.Hocon;

namespace AkkaHa.Cli.Import;

/// <summary>Reads a Proxmox configuration file, or a saved copy of one.</summary>
internal static class ImportFile
{
    /// <summary>The lines of a file.</summary>
    /// <exception cref="FormatException">The file does not exist, or is not text.</exception>
    public static string[] Lines(string path)
    {
        try
        {
            return SourceFile.ReadIfExists(path)?.Split('\n') ?? throw new FormatException($"{path}: there is no such file.");
        }
        catch (IOException e)
        {
            throw new FormatException($"{path} cannot be read: {e.Message}.", e);
        }
    }
}
