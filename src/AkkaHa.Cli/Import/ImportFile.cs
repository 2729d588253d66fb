using AkkaHa.Node.Hocon;

namespace AkkaHa.Cli.Import;

/// <summary>A Proxmox file, or a copy that someone has saved.</summary>
internal static class ImportFile
{
    /// <summary>The lines of a file, in whatever encoding it was saved.</summary>
    /// <exception cref="FormatException">It is not there, or is no text.</exception>
    public static string[] Lines(string path)
    {
        try
        {
            return SourceFile.ReadIfThere(path)?.Split('\n') ?? throw new FormatException($"{path}: there is no such file.");
        }
        catch (IOException e)
        {
            throw new FormatException($"{path} cannot be read: {e.Message}.", e);
        }
    }
}
