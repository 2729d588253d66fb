using AkkaHa.StartupProfile;

/// <summary>.NET calls this before <c>Main</c> if <c>DOTNET_STARTUP_HOOKS</c> names this assembly.</summary>
internal static class StartupHook
{
    public static JitRecorder? Recorder { get; private set; }

    public static void Initialize()
    {
        var recordings = new DirectoryInfo(Environment.GetEnvironmentVariable("AKKAHA_RECORDINGS")!);
        Recorder = new JitRecorder(recordings.CreateSubdirectory(AppDomain.CurrentDomain.FriendlyName).FullName);
    }
}
