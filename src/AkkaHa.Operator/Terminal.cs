using Spectre.Console;

namespace AkkaHa.Operator;

/// <summary>Console output.</summary>
internal static class Terminal
{
    private const int PageWidth = 80;

    /// <summary>Whether the session is interactive, so that a user can answer prompts.</summary>
    public static bool CanAsk => !Console.IsInputRedirected && !Console.IsOutputRedirected;

    /// <summary>Turns off colors and line wrapping if output is redirected.</summary>
    public static void Adapt()
    {
        if (!Console.IsOutputRedirected)
            return;
        AnsiConsole.Profile.Width = 1000;
        AnsiConsole.Profile.Capabilities.Ansi = false;
    }

    /// <summary>A console that always wraps: at the terminal's width, or at 80 columns if redirected.</summary>
    public static IAnsiConsole Page
    {
        get
        {
            if (Console.IsOutputRedirected)
                AnsiConsole.Profile.Width = PageWidth;
            return AnsiConsole.Console;
        }
    }
}
