namespace AkkaHa.Devices;

/// <summary>Ends a watch when it is disposed.</summary>
internal sealed class Subscription(Action end) : IDisposable
{
    public static Subscription None { get; } = new(() => { });

    public static Subscription All(params IDisposable[] watches) =>
        new(() => Array.ForEach(watches, watch => watch.Dispose()));

    public void Dispose() => end();
}
