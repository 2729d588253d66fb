namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Runs steps in order, and rolls them back after a failure or an interruption.</summary>
internal static class UndoableSteps
{
    /// <param name="steps">Each step with its undo, which must also handle a partly completed step.</param>
    /// <param name="stop">Checked between steps.</param>
    public static async Task Run(IEnumerable<(Func<Task> Do, Func<Task>? Undo)> steps, CancellationToken stop)
    {
        Stack<Func<Task>?> undos = [];
        try
        {
            foreach (var (step, undo) in steps)
            {
                stop.ThrowIfCancellationRequested();
                undos.Push(undo);
                await step().ConfigureAwait(false);
            }
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            List<string> left = [];
            foreach (var undo in undos.OfType<Func<Task>>())
            {
                try
                {
                    await undo().ConfigureAwait(false);
                }
                catch (Exception e) when (e is not OutOfMemoryException)
                {
                    left.Add(e.Message);
                }
            }

            var result = left.Count == 0
                ? "The earlier steps were undone, and nothing has changed."
                : $"Not all steps were undone: {string.Join(' ', left)} See: akkaha status; ha-manager config";
            throw new InvalidOperationException($"{cause.Message}\n{result}", cause);
        }
    }
}
