using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Tests;

public sealed class PrecompiledCodeTests
{
    [Fact]
    public async Task The_precompiled_image_halves_the_JIT_compilations_at_startup() =>
        Assert.InRange(await CompiledMethods(without: "nothing"), 1, await CompiledMethods("AkkaHa.Precompiled") / 2);

    private static async Task<int> CompiledMethods(string without)
    {
        var command = new ToolCommand(Akkaha.Program, ["node", "run", "--config", "/missing"], TimeSpan.FromMinutes(1))
        {
            Environment = new Dictionary<string, string?>
            {
                ["DOTNET_JitDisasmSummary"] = "1",
                ["DOTNET_ReadyToRunExcludeList"] = without,
            },
        };
        return (await new ToolRunner(TimeProvider.System).RunAsync(command)).Output.Split("JIT compiled").Length - 1;
    }
}
