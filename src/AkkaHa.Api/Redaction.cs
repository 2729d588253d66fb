using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api;

/// <summary>Removes drivers' definitions from answers. They can hold console passwords and TPM keys.</summary>
internal static class Redaction
{
    public static object WithoutSecrets(object answer) => answer switch
    {
        ResourceReply reply => reply with
        {
            Resources = reply.Resources.ConvertAll(resource => resource with
            {
                Definition = Redacted(resource.Definition),
                StartedAs = resource.StartedAs is { } started ? Redacted(started) : null,
            }),
        },
        FoundGuestsReport report => report with
        {
            Nodes = report.Nodes.ConvertAll(node => node with
            {
                Guests = node.Guests.ConvertAll(guest => guest with { Definition = Redacted(guest.Definition) }),
            }),
        },
        _ => answer,
    };

    private static ResourceDefinition Redacted(ResourceDefinition guest) =>
        guest.Driver is { } driver ? guest with { Driver = driver with { Content = "" } } : guest;
}
