namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A store that can tell, without visiting each guest, that none of its definitions has changed.</summary>
internal interface IDefinitionStamp
{
    /// <summary>A value that changes with any local definition; null if changes cannot be seen this way.</summary>
    string? Stamp();
}
