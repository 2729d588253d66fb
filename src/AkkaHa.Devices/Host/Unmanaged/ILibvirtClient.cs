namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>A driver that knows the node's libvirt, whose log also says why an unmanaged instance has exited.</summary>
internal interface ILibvirtClient
{
    string Uri { get; }
}
