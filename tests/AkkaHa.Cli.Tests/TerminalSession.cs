using System.Diagnostics;
using System.Text;

namespace AkkaHa.Cli.Tests;

/// <summary>Runs the real command on a pseudo-terminal, which <c>script</c> provides.</summary>
internal sealed class TerminalSession : IDisposable
{
    public const string ControlC = "\u0003";

    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));
    private readonly StringBuilder _screen = new();
    private readonly Process _process;
    private int _seen;

    public TerminalSession(params IEnumerable<string> arguments)
    {
        var command = string.Join(' ', arguments.Prepend(Akkaha.Program).Select(word => $"'{word}'"));
        _process = Process.Start(new ProcessStartInfo("script", ["-qefc", $"exec {command}", "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["TERM"] = "xterm", ["SHELL"] = "/bin/sh" },
        })!;
    }

    public string Screen => _screen.ToString();

    /// <summary>Waits until the text appears after the one that was awaited last, and then types.</summary>
    public async Task AnswerAsync(string question, string keys)
    {
        while (Screen.IndexOf(question, _seen, StringComparison.Ordinal) < 0)
            Assert.True(await ReadAsync(), $"'{question}' was not asked:\n{Screen}");
        _seen = Screen.IndexOf(question, _seen, StringComparison.Ordinal) + question.Length;
        await _process.StandardInput.WriteAsync(keys);
        await _process.StandardInput.FlushAsync();
    }

    public async Task<int> ExitCodeAsync()
    {
        while (await ReadAsync())
        {
        }

        await _process.WaitForExitAsync(_patience.Token);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
        _patience.Dispose();
    }

    private async Task<bool> ReadAsync()
    {
        var buffer = new char[4096];
        try
        {
            var count = await _process.StandardOutput.ReadAsync(buffer).AsTask().WaitAsync(_patience.Token);
            _screen.Append(buffer, 0, count);
            return count > 0;
        }
        catch (OperationCanceledException)
        {
            throw new Xunit.Sdk.XunitException($"The command waits after this:\n{Screen}");
        }
    }
}
