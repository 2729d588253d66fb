using Spectre.Console;

namespace AkkaHa.Operator;

/// <summary>Asks at the terminal. A wrong answer repeats the question, and Ctrl-C or Ctrl-D cancels it at once.</summary>
internal sealed class Questions(CancellationToken stop)
{
    /// <param name="question">The question, without a colon.</param>
    /// <param name="read">Reads the answer, or throws a <see cref="FormatException"/> that says what is wrong.</param>
    /// <param name="byDefault">What an empty answer means.</param>
    public async Task<T> AskAsync<T>(string question, Func<string, T> read, string byDefault = "")
    {
        while (true)
        {
            Console.Write(byDefault.Length == 0 ? $"{question}: " : $"{question} [{byDefault}]: ");
            var typed = await ReadLineAsync().ConfigureAwait(false) ?? throw new OperationCanceledException();
            try
            {
                return read(typed.Length == 0 ? byDefault : typed);
            }
            catch (FormatException e)
            {
                Console.WriteLine($"!!  {e.Message}");
            }
        }
    }

    public Task<bool> ConfirmAsync(string question, bool byDefault) => AskAsync(
        $"{question} (y/n)",
        typed => typed.ToUpperInvariant() switch
        {
            "Y" or "YES" => true,
            "N" or "NO" => false,
            _ => throw new FormatException("Answer y or n."),
        },
        byDefault ? "y" : "n");

    /// <summary>Asks without echo, and on standard error, to keep standard output clean.</summary>
    public Task<string> SecretAsync(string question) =>
        AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(Console.Error),
            Interactive = InteractionSupport.Yes,
        }).PromptAsync(new TextPrompt<string>(Markup.Escape(question)).Secret(), stop);

    /// <summary>The next line without surrounding spaces; null at the end of the input.</summary>
    public async Task<string?> ReadLineAsync()
    {
        // A read from the console cannot be canceled, so it is left behind on a background thread.
        var reading = Task.Factory.StartNew(Console.ReadLine, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return (await reading.WaitAsync(stop).ConfigureAwait(false))?.Trim();
    }
}
