using System.Diagnostics;
using System.Reflection;
using System.Text;

namespace AkkaHa.Cli.Tests;

/// <summary>Runs the real command in its own process, as an administrator would.</summary>
internal static class Akkaha
{
    public sealed record Result(int ExitCode, string Output, string Error);

    public static string Program { get; } = Path.GetFullPath(
        typeof(Akkaha).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == "Program").Value!);

    public static Task<Result> Run(string folder, params string[] arguments) => Pipe(null, folder, arguments);

    /// <summary>Runs it with standard input.</summary>
    public static async Task<Result> Pipe(string? input, string folder, params string[] arguments)
    {
        using var process = Start(folder, arguments);
        if (input is not null)
            await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        try
        {
            await process.WaitForExitAsync(patience.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new Xunit.Sdk.XunitException($"akkaha {string.Join(' ', arguments)} did not end within four minutes.\n{await output}\n{await error}");
        }

        return new Result(process.ExitCode, await output, await error);
    }

    public static Process Start(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo(Program)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        return Process.Start(start)!;
    }
}
