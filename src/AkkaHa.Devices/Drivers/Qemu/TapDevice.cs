using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>
/// Opens the host's side of a NIC for QEMU to inherit. The kernel removes the tap when QEMU exits, however it exits.
/// </summary>
internal static unsafe class TapDevice
{
    private const nuint CreateTap = 0x400454CA; // TUNSETIFF
    private const nuint GetFlags = 0x8913;
    private const nuint SetFlags = 0x8914;
    private const nuint GetMtu = 0x8921;
    private const nuint SetMtu = 0x8922;
    private const nuint SetAddress = 0x8924;
    private const nuint GetAddress = 0x8927;
    private const nuint GetIndex = 0x8933;
    private const nuint AddToBridge = 0x89A2;
    private const nuint GetVhostFeatures = 0x8008AF00;
    private const int TapWithVirtioHeader = 0x5002; // IFF_TAP | IFF_NO_PI | IFF_VNET_HDR
    private const int Up = 1;
    private const ulong RingReset = 1UL << 40;
    private const int NameLength = 16;

    /// <summary>Whether this process may create taps. An unprivileged daemon needs QEMU's setuid helper.</summary>
    public static bool IsAvailable => Privileges.CanConfigureNetwork;

    /// <summary>Creates a tap that is up and is a port of the bridge.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static SafeFileHandle Open(string bridge)
    {
        var master = default(Request);
        if (!Encoding.UTF8.TryGetBytes(bridge, new Span<byte>(master.Name, NameLength - 1), out _))
            throw new IOException($"the bridge name '{bridge}' is longer than 15 bytes.");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        var control = (int)socket.Handle;
        Check(LibC.Ioctl(control, GetMtu, &master), "finding the bridge");
        var descriptor = LibC.Open("/dev/net/tun", LibC.OReadWrite | LibC.OCloseOnExec, 0);
        Check(descriptor, "opening /dev/net/tun");
        var tap = new SafeFileHandle(descriptor, ownsHandle: true);
        try
        {
            // Without a name in the request the kernel picks the next tapN.
            var port = new Request { Value = TapWithVirtioHeader };
            Check(LibC.Ioctl(descriptor, CreateTap, &port), "creating a tap");
            // A bridge adopts the lowest MTU and the lowest MAC address among its ports.
            port.Value = master.Value;
            Check(LibC.Ioctl(control, SetMtu, &port), "setting the MTU");
            Check(LibC.Ioctl(control, GetAddress, &port), "reading the MAC address");
            port.FirstAddressByte = 0xFE;
            Check(LibC.Ioctl(control, SetAddress, &port), "setting the MAC address");
            Check(LibC.Ioctl(control, GetIndex, &port), "finding the tap");
            master.Value = port.Value;
            Check(LibC.Ioctl(control, AddToBridge, &master), "adding a port");
            Check(LibC.Ioctl(control, GetFlags, &port), "reading the flags");
            port.Value |= Up;
            Check(LibC.Ioctl(control, SetFlags, &port), "bringing the tap up");
            return tap;
        }
        catch
        {
            tap.Dispose();
            throw;
        }

        void Check(int result, string step)
        {
            if (result >= 0)
                return;
            var error = LibC.Describe(Marshal.GetLastPInvokeError());
            throw new IOException(
                $"its NIC cannot join {bridge}: {step} failed: {error}. 'ip link show type bridge' lists the bridges.");
        }
    }

    /// <summary>Opens the kernel's virtio-net backend; null if QEMU must handle the packets itself.</summary>
    /// <param name="isIncoming">
    /// Whether the guest arrives by migration. It may use ring resets, which QEMU's own backend supports and older
    /// kernels do not. Its state would then fail to load after the source has handed it over.
    /// </param>
    public static SafeFileHandle? OpenVhost(bool isIncoming)
    {
        var descriptor = LibC.Open("/dev/vhost-net", LibC.OReadWrite | LibC.OCloseOnExec, 0);
        if (descriptor < 0)
            return null;
        var features = 0UL;
        if (LibC.Ioctl(descriptor, GetVhostFeatures, &features) == 0 && (!isIncoming || (features & RingReset) != 0))
            return new SafeFileHandle(descriptor, ownsHandle: true);
        LibC.Close(descriptor);
        return null;
    }

    // struct ifreq
    [StructLayout(LayoutKind.Explicit, Size = 40)]
    private struct Request
    {
        [FieldOffset(0)]
        public fixed byte Name[NameLength];

        [FieldOffset(NameLength)]
        public int Value;

        [FieldOffset(NameLength + 2)]
        public byte FirstAddressByte;
    }
}
