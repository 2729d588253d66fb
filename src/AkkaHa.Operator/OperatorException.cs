namespace AkkaHa.Operator;

/// <summary>A node did not answer, or refused a request.</summary>
internal sealed class OperatorException(string message) : Exception(message)
{
    /// <summary>Whether the request was invalid, so that nothing was changed.</summary>
    public bool IsInputWrong { get; init; }
}
