namespace AkkaHa.TestSupport;

internal static class Directories
{
    private const int MaxAttempts = 20;

    /// <summary>Deletes a directory in which another process or thread may create a file meanwhile.</summary>
    public static void DeleteInUse(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                Directory.Delete(path, recursive: true);
                return;
            }
            catch (IOException) when (attempt < MaxAttempts && Directory.Exists(path))
            {
                // It was no longer empty.
            }
        }
    }
}
