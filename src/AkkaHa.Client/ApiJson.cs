using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>The API's JSON format, shared by client and server.</summary>
public static class ApiJson
{
    /// <summary>The API's serializer options.</summary>
    public static JsonSerializerOptions Options { get; } = Configured(new JsonSerializerOptions());

    /// <summary>Applies the API's serializer settings to the given options.</summary>
    public static JsonSerializerOptions Configured(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.PropertyNamingPolicy = JsonNamingPolicy.CamelCase;
        // Keeps quotes and non-ASCII letters readable. This is safe because the JSON is never embedded in HTML.
        options.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
        options.NumberHandling = JsonNumberHandling.Strict;
        options.PropertyNameCaseInsensitive = false;
        // Otherwise a misspelled property would be silently ignored.
        options.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
        options.RespectNullableAnnotations = true;
        options.RespectRequiredConstructorParameters = true;
        options.TypeInfoResolverChain.Insert(0, ApiTypes.Default);
        return options;
    }
}

[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(NodeList))]
[JsonSerializable(typeof(ResourceList))]
[JsonSerializable(typeof(Resource))]
[JsonSerializable(typeof(IReadOnlyList<Resource>))]
[JsonSerializable(typeof(IReadOnlyList<FoundGuest>))]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(NewResource))]
[JsonSerializable(typeof(StateChange))]
[JsonSerializable(typeof(Move))]
[JsonSerializable(typeof(Explanation))]
[JsonSerializable(typeof(Plan))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, Group>))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, Affinity>))]
[JsonSerializable(typeof(Maintenance))]
[JsonSerializable(typeof(NewRollingMaintenance))]
[JsonSerializable(typeof(RollingMaintenance))]
[JsonSerializable(typeof(ClusterActivity))]
[JsonSerializable(typeof(IReadOnlyList<GuestProtection>))]
[JsonSerializable(typeof(IReadOnlyList<ClusterProblem>))]
[JsonSerializable(typeof(ProblemMute))]
[JsonSerializable(typeof(NewClusterShutdown))]
[JsonSerializable(typeof(ClusterShutdown))]
[JsonSerializable(typeof(ClusterAutomation))]
[JsonSerializable(typeof(AutomationChange))]
[JsonSerializable(typeof(IReadOnlyList<UnmanagedGuest>))]
[JsonSerializable(typeof(IReadOnlyList<ChecklistItem>))]
[JsonSerializable(typeof(RebalancePlan))]
[JsonSerializable(typeof(Leave))]
[JsonSerializable(typeof(Shutdown))]
[JsonSerializable(typeof(Arming))]
[JsonSerializable(typeof(Power))]
[JsonSerializable(typeof(OffWord))]
[JsonSerializable(typeof(FenceTestOrder))]
[JsonSerializable(typeof(FenceTest))]
[JsonSerializable(typeof(StorageReport))]
[JsonSerializable(typeof(QuorumStatus))]
[JsonSerializable(typeof(ExpectedVotes))]
[JsonSerializable(typeof(IReadOnlyList<Event>))]
[JsonSerializable(typeof(Event))]
[JsonSerializable(typeof(IReadOnlyList<Outage>))]
[JsonSerializable(typeof(IReadOnlyList<DrillReport>))]
[JsonSerializable(typeof(DrillReport))]
[JsonSerializable(typeof(NewDrill))]
[JsonSerializable(typeof(DrillStop))]
[JsonSerializable(typeof(DrillTimes))]
[JsonSerializable(typeof(IReadOnlyList<ScheduledDrill>))]
[JsonSerializable(typeof(IReadOnlyList<RehearsalReport>))]
[JsonSerializable(typeof(IReadOnlyList<GuestRehearsal>))]
[JsonSerializable(typeof(IReadOnlyList<ScheduledRehearsal>))]
[JsonSerializable(typeof(Screenshot))]
[JsonSerializable(typeof(IReadOnlyList<TokenInfo>))]
[JsonSerializable(typeof(NewToken))]
[JsonSerializable(typeof(CreatedToken))]
[JsonSerializable(typeof(CertificateList))]
[JsonSerializable(typeof(NewRevocation))]
[JsonSerializable(typeof(Committed))]
[JsonSerializable(typeof(Refusal))]
[JsonSerializable(typeof(Health))]
[JsonSerializable(typeof(Session))]
internal sealed partial class ApiTypes : JsonSerializerContext;
