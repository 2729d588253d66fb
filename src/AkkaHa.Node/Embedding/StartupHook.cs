using AkkaHa.Node.Embedding;

/// <summary>
/// .NET calls this before <c>Main</c> if <c>DOTNET_STARTUP_HOOKS</c> names this assembly. It requires this name,
/// outside any namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() => Environment.Exit(EmbeddedFeeder.Run());
}
