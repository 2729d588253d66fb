namespace AkkaHa.Node.Hocon;

/// <summary>A value does not have the requested type.</summary>
internal sealed class HoconException(string message) : Exception(message);
