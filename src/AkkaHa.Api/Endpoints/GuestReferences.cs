using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api.Endpoints;

/// <summary>Lets a request refer to other guests as the CLI does: by id, by name, or by a VM's number.</summary>
internal static class GuestReferences
{
    /// <summary>Returns their ids. The cluster is asked only if a name is among them.</summary>
    /// <exception cref="FormatException">No guest has a name, or several have.</exception>
    public static async Task<IReadOnlyList<string>> ResolveAsync(
        this Gateway gateway, HttpContext http, IEnumerable<string?> references)
    {
        List<string> ids = [];
        StatusReply? status = null;
        foreach (var text in references.Select(reference => reference ?? ""))
        {
            if (!ResourceId.TryParse(text, out var id) && !ResourceId.TryParse($"vm:{text}", out id))
            {
                status ??= await gateway.Ask(http, StatusRequest.Instance).ConfigureAwait(false);
                id = (text == "" ? null : GuestLookup.Find(status.Resources, text)) ?? throw new FormatException(
                    $"No managed guest is named '{text}': expected vm:N, ct:N or a guest's name.");
            }

            ids.Add(id.ToString());
        }

        return ids;
    }
}
