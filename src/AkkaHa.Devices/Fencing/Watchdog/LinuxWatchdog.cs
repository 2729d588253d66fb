using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Linux.Processes;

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
    private int _descriptor;

    private LinuxWatchdog(string path, int descriptor)
    {
        _path = path;
        _descriptor = descriptor;
        Identity = "";
    }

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

    public void Feed()
    {
        // The kernel ignores the argument, but the ioctl number declares one, and out-of-tree drivers write to it.
        int ignored;
        Control(KeepAlive, &ignored, "accept the keepalive");
    }

    public void Disarm()
    {
        if (_descriptor < 0)
            return;
        var magic = (byte)'V';
        LibC.Write(_descriptor, &magic, 1);
        Dispose();
    }

    /// <summary>Closes the device. It keeps running and fires, unless it was disarmed.</summary>
    public void Dispose()
    {
        if (_descriptor < 0)
            return;
        LibC.Close(_descriptor);
        _descriptor = -1;
    }

    private void SetUp(TimeSpan timeout)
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

        timeout += RemovePretimeout();
        var seconds = (int)Math.Round(timeout.TotalSeconds);
        if ((options & HasSetTimeout) != 0)
            NegotiateTimeout(seconds);
        Control(GetTimeout, &seconds, "report its timeout");
        Timeout = TimeSpan.FromSeconds(seconds);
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
        _ = LibC.Ioctl(_descriptor, SetPretimeout, &none);
        return TimeSpan.FromSeconds(LibC.Ioctl(_descriptor, GetPretimeout, &seconds) == 0 ? seconds : 0);
    }

    private void NegotiateTimeout(int seconds)
    {
        for (var longer = seconds; longer < seconds + MaxSecondsAdded; longer++)
        {
            var tried = longer;
            if (LibC.Ioctl(_descriptor, SetTimeout, &tried) == 0)
                return;
            if (Marshal.GetLastPInvokeError() != LibC.EInval)
                break;
        }

        Control(SetTimeout, &seconds, "accept the timeout");
    }

    private void Control(nuint request, void* argument, string what)
    {
        if (_descriptor < 0)
            throw new IOException($"The watchdog {_path} is closed.");
        if (LibC.Ioctl(_descriptor, request, argument) != 0)
            throw new IOException($"The watchdog {_path} did not {what}: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }
}
