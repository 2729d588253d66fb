namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A host that can add to its listings whether each guest still reaches its storage.</summary>
internal interface IStorageContacts
{
    /// <summary>Begins the checks, or ends them if <paramref name="tolerance"/> is null.</summary>
    void FollowStorageContacts(TimeSpan? tolerance);
}
