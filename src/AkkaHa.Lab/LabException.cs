namespace AkkaHa.Lab;

/// <summary>A lab operation failed. The message names the machine, VM or device, and the remedy.</summary>
internal sealed class LabException(string message) : InvalidOperationException(message);
