namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>Announces that an operation has begun or ended, so that the node need not wait for its next scan.</summary>
internal interface IOperationEvents
{
    /// <summary>Adds a callback. Dispose the result to remove it.</summary>
    IDisposable? WatchOperations(Action onChange);
}
