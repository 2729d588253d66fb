using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The settings of libvirt-guests.service, which shuts domains down on a host without AkkaHa.</summary>
internal static partial class LibvirtGuestsService
{
    public const string SettingsFile = "/etc/default/libvirt-guests";

    /// <summary>How long the service waits for a guest by default.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(300);

    /// <summary>The service's timeout, but no less than its default: the service leaves a slow guest running.</summary>
    public static TimeSpan ShutdownTimeout(string settingsFile)
    {
        var assignments = Assignment().Matches(File.Exists(settingsFile) ? File.ReadAllText(settingsFile) : "");
        if (assignments is not [.., var last])
            return DefaultTimeout;
        var timeout = TimeSpan.FromSeconds(int.Parse(last.Groups["seconds"].Value, CultureInfo.InvariantCulture));
        var isUnlimited = timeout == TimeSpan.Zero || timeout > GuestTimeouts.Max;
        return isUnlimited ? GuestTimeouts.Max : timeout > DefaultTimeout ? timeout : DefaultTimeout;
    }

    [GeneratedRegex("""^\s*(export\s+)?SHUTDOWN_TIMEOUT=["']?(?<seconds>[0-9]{1,9})\b""", RegexOptions.Multiline)]
    private static partial Regex Assignment();
}
