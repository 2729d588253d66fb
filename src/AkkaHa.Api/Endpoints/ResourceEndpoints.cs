using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Embedding;
using AkkaHa.Protocol.Operator;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace AkkaHa.Api.Endpoints;

/// <summary>The endpoints for managed guests and their placement rules.</summary>
internal static class ResourceEndpoints
{
    public static void Map(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var resources = api.MapGroup("/v1/resources").WithTags("resources");
        resources.MapGet("", async (HttpContext http, CancellationToken stop) =>
        {
            var status = await client(http).GetStatusAsync(stop).ConfigureAwait(false);
            return new ResourceList(status.AnsweredBy, status.Stale, status.Resources);
        }).WithName("listResources").WithSummary("List all resources. Without quorum, returns the last known list.");
        resources.MapPost("", async (HttpContext http, NewResource resource, CancellationToken stop) =>
        {
            resource.Guest.After = await gateway.ResolveAsync(http, resource.Guest.After).ConfigureAwait(false);
            return await client(http).AddResourceAsync(resource, stop).ConfigureAwait(false);
        }).WithName("addResource").WithSummary("Make a guest highly available.");
        resources.MapGet("/{id}", (HttpContext http, string id, CancellationToken stop) =>
                client(http).GetResourceAsync(id, stop))
            .WithName("getResource").WithSummary("Get a resource's configuration and status.");
        resources.MapPatch("/{id}", (HttpContext http, string id, long? digest, bool? force) =>
                Change(http, gateway, client(http), id, digest, force == true))
            .Accepts<Guest>("application/merge-patch+json", "application/json")
            .WithName("changeResource")
            .WithSummary(
                "Update a guest with a JSON merge patch: omitted values are kept, null removes a value. "
                + "With force, override admission control.");
        resources.MapDelete("/{id}", (HttpContext http, string id, bool? purge, CancellationToken stop) =>
                client(http).RemoveResourceAsync(id, purge == true, stop))
            .WithName("removeResource")
            .WithSummary(
                "Stop managing a resource. A running guest keeps running. "
                + "With purge, also remove references to it from rules and other resources.");
        resources.MapPut("/{id}/state", (HttpContext http, string id, StateChange change, CancellationToken stop) =>
                client(http).SetStateAsync(id, change, stop))
            .WithName("setResourceState").WithSummary("Start, stop, disable or ignore a guest.");
        resources.MapPost("/{id}/migrate", (HttpContext http, string id, Move move, CancellationToken stop) =>
                client(http).MigrateAsync(id, move, stop))
            .WithName("migrateResource").WithSummary("Migrate a running guest to another node.");
        resources.MapPost("/{id}/relocate", (HttpContext http, string id, Move move, CancellationToken stop) =>
                client(http).RelocateAsync(id, move, stop))
            .WithName("relocateResource").WithSummary("Stop a guest, and start it on another node.");
        resources.MapPost("/{id}/restart", (HttpContext http, string id, CancellationToken stop) =>
                client(http).RestartAsync(id, stop))
            .WithName("restartResource").WithSummary("Shut a running guest down, and start it again.");
        resources.MapPost("/{id}/clear", (HttpContext http, string id, CancellationToken stop) =>
                client(http).ClearAsync(id, stop))
            .WithName("clearResource").WithSummary("Clear a resource's error state.");
        resources.MapPost("/{id}/thaw", (HttpContext http, string id) => gateway.SubmitCommand(http, new Thaw(ResourceId.Parse(id))))
            .WithName("thawResource").WithSummary("Recover a frozen resource without waiting for its node.");
        resources.MapGet("/{id}/explain", (HttpContext http, string id, CancellationToken stop) =>
                client(http).ExplainAsync(id, stop))
            .WithName("explainResource").WithSummary("Explain a resource's placement, with a reason for each node.");
        api.MapGet("/v1/definitions", (HttpContext http, string? group, string? after, bool? canary) =>
                Definitions(http, gateway, group, after is null ? null : ResourceId.Parse(after), canary))
            .WithTags("resources").WithName("listDefinitions")
            .WithSummary(
                "List the resources with their definitions: all, those in a group, those that start after a guest, "
                + "or the canaries.");
        api.MapGet("/v1/found", (HttpContext http, CancellationToken stop) => client(http).GetFoundAsync(stop))
            .WithTags("resources").WithName("listFound").WithSummary("List the unmanaged guests on all nodes.");
        api.MapGet("/v1/unmanaged", (HttpContext http, CancellationToken stop) => client(http).GetUnmanagedAsync(stop))
            .WithTags("resources").WithName("listUnmanaged")
            .WithSummary("List the unmanaged guests, and whether they run.");
        api.MapGet("/v1/plan", (HttpContext http, [FromQuery] string[] fail, CancellationToken stop) =>
                client(http).PlanAsync(fail, stop))
            .WithTags("resources").WithName("plan")
            .WithSummary("Preview the failover of the given nodes, including what would not fit. Changes nothing.");
        MapRules(api, gateway, client);
    }

    private static void MapRules(IEndpointRouteBuilder api, Gateway gateway, Func<HttpContext, NodeClient> client)
    {
        var groups = api.MapGroup("/v1/groups").WithTags("rules");
        groups.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetGroupsAsync(stop))
            .WithName("listGroups").WithSummary("List the node groups by name.");
        groups.MapPut("/{name}", (HttpContext http, string name, Group group, bool? allowOffline, bool? create) =>
                create == true
                    ? client(http).AddGroupAsync(name, group, allowOffline == true, http.RequestAborted)
                    : client(http).PutGroupAsync(name, group, allowOffline == true, http.RequestAborted))
            .WithName("putGroup")
            .WithSummary(
                "Create or replace a group. With create, do not replace a different one. "
                + "Requires allowOffline if none of its nodes is online.");
        groups.MapDelete("/{name}", (HttpContext http, string name, CancellationToken stop) =>
                client(http).RemoveGroupAsync(name, stop))
            .WithName("removeGroup").WithSummary("Remove an unused group.");

        var rules = api.MapGroup("/v1/affinity").WithTags("rules");
        rules.MapGet("", (HttpContext http, CancellationToken stop) => client(http).GetAffinityAsync(stop))
            .WithName("listAffinity").WithSummary("List the affinity rules by name.");
        rules.MapPut("/{name}", async (HttpContext http, string name, Affinity rule, CancellationToken stop) =>
            {
                rule.Resources = await gateway.ResolveAsync(http, rule.Resources).ConfigureAwait(false);
                return await client(http).PutAffinityAsync(name, rule, stop).ConfigureAwait(false);
            })
            .WithName("putAffinity")
            .WithSummary("Create an affinity rule. Does not replace a different rule with the same name.");
        rules.MapDelete("/{name}", (HttpContext http, string name, CancellationToken stop) =>
                client(http).RemoveAffinityAsync(name, stop))
            .WithName("removeAffinity").WithSummary("Remove an affinity rule.");
    }

    private static async Task<IReadOnlyList<Resource>> Definitions(
        HttpContext http, Gateway gateway, string? groupName, ResourceId? after, bool? canary) =>
    [
        .. from resource in (await gateway.Ask(http, new ResourceQuery(null)).ConfigureAwait(false)).Resources
           let guest = resource.Definition
           where (groupName is null || guest.Group?.Value == groupName)
               && (after is null || guest.After.Contains(after.Value))
               && (canary is null || guest.IsCanary == canary)
           select GuestAnswers.ToApi(resource),
    ];

    private static async Task<Committed> Change(
        HttpContext http, Gateway gateway, NodeClient client, string id, long? digest, bool force)
    {
        var change = await http.Request.ReadFromJsonAsync<JsonObject>(ApiJson.Options, http.RequestAborted).ConfigureAwait(false)
            ?? throw new FormatException("the body is null; expected an object with the changes");
        if (change["after"]?.Deserialize<IReadOnlyList<string>>(ApiJson.Options) is { } after)
        {
            var ids = await gateway.ResolveAsync(http, after).ConfigureAwait(false);
            change["after"] = JsonSerializer.SerializeToNode(ids, ApiJson.Options);
        }

        return await client.EditResourceAsync(id, guest => Patched(guest, change), digest, force, http.RequestAborted)
            .ConfigureAwait(false);
    }

    private static Guest Patched(Guest guest, JsonObject change)
    {
        var merged = (JsonObject)JsonSerializer.SerializeToNode(guest, ApiJson.Options)!;
        // Properties that are left out while they have no value can be set as well.
        var omitted = ApiJson.Options.GetTypeInfo(typeof(Guest)).Properties
            .Select(property => property.Name).Where(name => change.ContainsKey(name) && !merged.ContainsKey(name));
        foreach (var name in omitted)
            merged[name] = null;
        MergePatch.Apply(merged, change);
        return merged.Deserialize<Guest>(ApiJson.Options)!;
    }
}
