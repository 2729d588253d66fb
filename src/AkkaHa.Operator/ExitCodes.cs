namespace AkkaHa.Operator;

internal static class ExitCodes
{
    public const int Ok = 0;

    /// <summary>The command was attempted and failed: a drill did not pass, or a node did not answer.</summary>
    public const int Failed = 1;

    /// <summary>The input was wrong, and nothing was changed or started.</summary>
    public const int BadInput = 2;
}
