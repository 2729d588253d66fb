using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Without a terminal, a question gets the answer that Enter would have given, and both are printed.</summary>
internal static class DefaultAnswers
{
    public static Task<T> AskOrDefaultAsync<T>(
        this Questions? questions, string question, Func<string, T> read, string byDefault = "")
    {
        if (questions is not null)
            return questions.AskAsync(question, read, byDefault);
        Console.WriteLine($"{question}: {(byDefault.Length == 0 ? "none" : byDefault)}");
        return Task.FromResult(read(byDefault));
    }

    public static Task<bool> ConfirmOrDefaultAsync(this Questions? questions, string question, bool byDefault)
    {
        if (questions is not null)
            return questions.ConfirmAsync(question, byDefault);
        Console.WriteLine($"{question} {(byDefault ? "yes" : "no")}");
        return Task.FromResult(byDefault);
    }
}
