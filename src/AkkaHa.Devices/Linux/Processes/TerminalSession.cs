using System.Diagnostics;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// A running tool that is reached through pipes, and ends with its input. Like a <see cref="TerminalTool"/>, it may
/// prompt at the terminal.
/// </summary>
internal sealed class TerminalSession : IDisposable
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    private readonly Process _process;

    /// <exception cref="ToolMissingException">The program is not installed.</exception>
    public TerminalSession(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(ToolPath.Require(program), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _process = Process.Start(start) ?? throw new IOException($"{program} could not be started");
        Errors = _process.StandardError.ReadToEndAsync();
    }

    public Stream Input => _process.StandardInput.BaseStream;

    public TextReader Output => _process.StandardOutput;

    /// <summary>Its standard error, once it has ended.</summary>
    public Task<string> Errors { get; }

    public void Dispose()
    {
        BestEffort.Try(Input.Close);
        if (!_process.WaitForExit(ExitTimeout))
            _process.Kill();
        _process.Dispose();
    }
}
