using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>A kernel watchdog device, hardware or <c>softdog</c> (Documentation/watchdog/watchdog-api.rst).</summary>
internal sealed unsafe class LinuxWatchdog : IWatchdog
{
    private const nuint GetSupport = 0x80285700;
    private const nuint SetTimeout = 0xC0045706;
    private const nuint GetTimeout = 0x80045707;
    private const nuint SetPretimeout = 0xC0045708;
    private const nuint GetPretimeout = 0x80045709;
    private const nuint KeepAlive = 0x80045705;
    private const uint HasSetTimeout = 0x0080;
    private const uint HasMagicClose = 0x0100;
    private const uint RaisesOnlyAlarms = 0x0400;
    private const int IdentityOffset = 8;
    private const int IdentityLength = 32;

    // Hardware does not accept every timeout: iTCO_wdt refuses less than 4 or 5 s, depending on its version.
    private const int MaxSecondsAdded = 5;

    private readonly string _path;
    private bool _setsTimeout;

    private LinuxWatchdog(string path, int descriptor)
    {
        _path = path;
        Descriptor = descriptor;
        Identity = "";
    }

    /// <summary>Negative once it is closed.</summary>
    public int Descriptor { get; private set; }

    public string Identity { get; private set; }

    public TimeSpan Timeout { get; private set; }

    public bool CanDisarm { get; private set; }

    /// <summary>
    /// Opens and arms a watchdog with the given timeout, or the next longer one that its driver accepts.
    /// </summary>
    /// <exception cref="IOException">
    /// It is missing, is held by another process, or refuses the timeout. In the last case it is disarmed again, if
    /// possible.
    /// </exception>
    public static LinuxWatchdog Open(string path, TimeSpan timeout)
    {
        var descriptor = LibC.Open(path, LibC.OWriteOnly | LibC.OCloseOnExec, 0);
        if (descriptor < 0)
        {
            var errno = Marshal.GetLastPInvokeError();
            throw new IOException($"The watchdog {path} cannot be opened: {LibC.Describe(errno)}. "
                + (errno == LibC.ENoEnt
                    ? "Load the hardware watchdog driver, or set akkaha.watchdog.device = none. "
                        + "'modprobe softdog' provides a software watchdog, which gives no time proof."
                    : "Does another program hold it?"));
        }
        var watchdog = new LinuxWatchdog(path, descriptor);
        try
        {
            watchdog.SetUp(timeout);
            return watchdog;
        }
        catch
        {
            watchdog.Disarm();
            watchdog.Dispose();
            throw;
        }
    }

    /// <summary>Continues with a device that another process has armed. It is not fed, and keeps its timeout.</summary>
    /// <exception cref="IOException">The driver does not answer.</exception>
    public static LinuxWatchdog Adopt(string path, SafeFileHandle device)
    {
        var watchdog = new LinuxWatchdog(path, (int)device.DangerousGetHandle());
        device.SetHandleAsInvalid();
        watchdog.Identify();
        watchdog.ReadTimeout();
        return watchdog;
    }

    /// <summary>Sets a shorter timeout, if the driver accepts it.</summary>
    public void TryShorten(TimeSpan timeout)
    {
        var seconds = (int)timeout.TotalSeconds;
        if (LibC.Ioctl(Descriptor, SetTimeout, &seconds) == 0)
            ReadTimeout();
    }

    public void Feed()
    {
        // The kernel ignores the argument, but the ioctl number declares one, and out-of-tree drivers write to it.
        int ignored;
        Control(KeepAlive, &ignored, "accept the keepalive");
    }

    public void Disarm()
    {
        if (Descriptor < 0)
            return;
        var magic = (byte)'V';
        LibC.Write(Descriptor, &magic, 1);
        Dispose();
    }

    /// <summary>Closes the device. It keeps running and fires, unless it was disarmed.</summary>
    public void Dispose()
    {
        if (Descriptor < 0)
            return;
        LibC.Close(Descriptor);
        Descriptor = -1;
    }

    private void Identify()
    {
        // struct watchdog_info: options, firmware version, identity
        var info = stackalloc byte[IdentityOffset + IdentityLength];
        Control(GetSupport, info, "report its identity");
        var options = *(uint*)info;
        var identity = new ReadOnlySpan<byte>(info + IdentityOffset, IdentityLength);
        var end = identity.IndexOf((byte)0);
        Identity = Encoding.ASCII.GetString(end < 0 ? identity : identity[..end]);
        if (Identity == WatchdogDriver.Ipmi.Identity)
            options |= HasSetTimeout | HasMagicClose;
        if ((options & RaisesOnlyAlarms) != 0)
            throw new IOException($"{_path} cannot fence this host: {WatchdogAction.AlarmOnly(Identity)}.");
        CanDisarm = (options & HasMagicClose) != 0 && WatchdogFacts.Read(_path, Identity)?.NoWayOut != true;
        _setsTimeout = (options & HasSetTimeout) != 0;
    }

    private void ReadTimeout()
    {
        int seconds;
        Control(GetTimeout, &seconds, "report its timeout");
        Timeout = TimeSpan.FromSeconds(seconds);
    }

    private void SetUp(TimeSpan timeout)
    {
        Identify();
        timeout += RemovePretimeout();
        if (_setsTimeout)
            NegotiateTimeout((int)Math.Round(timeout.TotalSeconds));
        ReadTimeout();
        if (Timeout < timeout || Timeout > timeout + TimeSpan.FromSeconds(MaxSecondsAdded))
        {
            throw new IOException(string.Create(
                CultureInfo.InvariantCulture,
                $"The watchdog {_path} ({Identity}) has a timeout of {Timeout.TotalSeconds:0.#} s and does not accept "
                + $"the configured {timeout.TotalSeconds:0.#} s."));
        }

        // The IPMI driver starts its timer only now.
        Feed();
    }

    /// <summary>A pretimeout would cut the tolerated stall short: <c>hpwdt</c> panics 9 s before its timeout.</summary>
    /// <returns>What the driver keeps of it.</returns>
    private TimeSpan RemovePretimeout()
    {
        var (none, seconds) = (0, 0);
        // Most drivers have none, and refuse both requests.
        _ = LibC.Ioctl(Descriptor, SetPretimeout, &none);
        return TimeSpan.FromSeconds(LibC.Ioctl(Descriptor, GetPretimeout, &seconds) == 0 ? seconds : 0);
    }

    private void NegotiateTimeout(int seconds)
    {
        for (var longer = seconds; longer < seconds + MaxSecondsAdded; longer++)
        {
            var tried = longer;
            if (LibC.Ioctl(Descriptor, SetTimeout, &tried) == 0)
                return;
            if (Marshal.GetLastPInvokeError() != LibC.EInval)
                break;
        }

        Control(SetTimeout, &seconds, "accept the timeout");
    }

    private void Control(nuint request, void* argument, string what)
    {
        if (Descriptor < 0)
            throw new IOException($"The watchdog {_path} is closed.");
        if (LibC.Ioctl(Descriptor, request, argument) != 0)
            throw new IOException($"The watchdog {_path} did not {what}: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }
}
