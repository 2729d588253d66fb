using AkkaHa.Node;
using Microsoft.Extensions.Hosting;

/// <summary>
/// Makes the test assembly a program that embeds the node of a file, if <c>DOTNET_STARTUP_HOOKS</c> names it. Its
/// <c>Main</c> belongs to the test SDK.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkkaHa(Environment.GetCommandLineArgs()[1]);
        builder.Build().Run();
    }
}
