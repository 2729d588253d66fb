using System.Collections.Concurrent;
using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Finds the user as which libvirt runs a domain's QEMU. It asks once after each start of libvirt.</summary>
internal sealed class QemuIdentity(DomainClient client)
{
    private volatile Known? _known;

    private sealed record Known(string Stamp, string? Default)
    {
        public ConcurrentDictionary<string, FileIdentity?> ByLabel { get; } = [];
    }

    /// <summary>How QEMU opens the domain's writable images; null if this process cannot act as its user.</summary>
    public async Task<ImageAccess?> AccessAsync(XElement domain, HostAnswers host)
    {
        if (!Environment.IsPrivilegedProcess)
            return null;
        if (_known is not { } known || known.Stamp != host.Accounts)
            _known = known = new(host.Accounts, await DefaultAsync().ConfigureAwait(false));
        var own = Label(domain);
        var label = (own.Get("type") == "static" ? own!.Element("label")?.Value : null) ?? known.Default;
        var changesOwner = host.DriverSetting("dynamic_ownership") != "0"
            && own.Get("type") != "none" && Relabels(domain);
        return label is not null && known.ByLabel.GetOrAdd(label, Parse) is { } user
            ? new(user, Writes: true, changesOwner)
            : null;
    }

    /// <summary>Whether a domain or a <c>source</c> lets libvirt change owners.</summary>
    public static bool Relabels(XElement? element) => Label(element).Get("relabel") != "no";

    private static XElement? Label(XElement? element) =>
        element?.Elements("seclabel").FirstOrDefault(label => label.Get("model") == "dac");

    private static FileIdentity? Parse(string label)
    {
        static uint? Number(string text) =>
            uint.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var id) ? id : null;

        return label.Trim().Split(':') is [var user, var group]
            && (UserAccount.Find(user)?.Id ?? Number(user)) is { } id
            && (LibC.GroupId(group) ?? Number(group)) is { } groupId
            ? new(id, groupId)
            : null;
    }

    private async Task<string?> DefaultAsync() =>
        await DomainClient.AnsweredAsync(client.Api.HostCapabilitiesAsync()).ConfigureAwait(false) is { Value: { } xml }
            ? DomainElements.Parse(xml).Elements("host").Elements("secmodel")
                .Where(model => model.Element("model")?.Value == "dac").Elements("baselabel").FirstOrDefault()?.Value
            : null;
}
