using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Assess;

/// <summary>Sends a line to a host, and returns its answer.</summary>
/// <exception cref="IOException">There is none.</exception>
internal delegate Task<string> AskHost(string line);

/// <summary>Finds a cluster's hosts, and asks each what it runs, and then whether it could run the rest.</summary>
internal sealed class ClusterReader(Func<Member, Task<AskHost>> connect, SurveyRequest request, Action<string> progress)
{
    // The daemon's texts name guests by id. A domain has none, and gets one that no real text contains.
    private const int FirstDomainId = 987_000_000;

    private sealed record Contact(AssessedHost Host, AskHost? Ask = null);

    public async Task<(AssessedCluster Cluster, IPresentManager Manager)> ReadAsync(IEnumerable<string> named)
    {
        var first = await SurveyAsync(named.Select(host => new Member(AssessedHost.NameOf(host), host)))
            .ConfigureAwait(false);
        var surveys = first.Select(contact => contact.Host.Survey).OfType<HostSurvey>().ToList();
        if (surveys.TrueForAll(survey => survey.Outage is not null))
            throw new OperatorException(string.Join('\n', first.SelectMany(each => HostRemarks.Texts(each.Host))));

        var manager = PresentManagers.All.First(each => surveys.Exists(survey => survey.Kind == each.Kind));
        var members = manager.Members(surveys.Find(survey => survey.Kind == manager.Kind)!).ToList();
        var contacts = Named(first, members);
        var others = members.Where(member => !contacts.Exists(each => Is(each.Host, member)));
        contacts.AddRange(await SurveyAsync(others).ConfigureAwait(false));
        // A host that has failed under the name that was given may have answered at its address.
        contacts = [.. contacts.OrderBy(c => c.Host.Name).ThenBy(c => c.Ask is null).DistinctBy(c => c.Host.Name)];

        var guests = GuestsOf(contacts.Select(contact => contact.Host));
        var storages = contacts.SelectMany(c => c.Host.Survey?.Storages ?? []).DistinctBy(s => s.Name).ToList();
        progress(FormattableString.Invariant($"Checking {guests.Count} guests on each host..."));
        var found = guests.Select(guest => guest.Found).ToList();
        var checks = contacts.Select(each => CheckAsync(each, new($"{each.Host.Name}", found, storages)));
        var hosts = await Task.WhenAll(checks).ConfigureAwait(false);
        return (new([.. hosts], guests), manager);
    }

    public static ImmutableList<AssessedGuest> GuestsOf(IEnumerable<AssessedHost> hosts) =>
    [
        .. hosts.SelectMany(host => (host.Survey?.Guests ?? []).Select(guest => (host.Name, guest))).Select((each, n) =>
        {
            var (guest, driver) = (each.guest.Definition, each.guest.Definition.Driver! with { Source = each.Name });
            var id = driver.IsShared ? guest.Id : ResourceId.Vm(FirstDomainId + n);
            var found = each.guest with { Definition = guest with { Id = id, Driver = driver } };
            return new AssessedGuest(driver.IsShared ? $"{id}" : guest.Name, each.Name, found);
        }).DistinctBy(guest => guest.Id),
    ];

    private static bool Is(AssessedHost host, Member member) =>
        host.Survey is { } survey && (host.Name == member.Name || survey.Nics.ContainsKey(member.Address));

    // Each host once, under the name that its manager uses, or else its own if that is unique.
    private static List<Contact> Named(List<Contact> contacts, List<Member> members)
    {
        var distinct = contacts.DistinctBy(contact => contact.Host.Survey is { } survey
            ? $"{survey.Name} {string.Join(' ', survey.Nics.Keys)}"
            : contact.Host.Name.Value).ToList();
        return distinct.ConvertAll(contact =>
        {
            if (contact.Host.Survey is not { } survey)
                return contact;
            var isUnique = distinct.Count(other => other.Host.Survey?.Name == survey.Name) == 1;
            var own = contact.Host with { Name = isUnique ? AssessedHost.NameOf(survey.Name) : contact.Host.Name };
            return contact with { Host = own with { Name = members.Find(each => Is(own, each))?.Name ?? own.Name } };
        });
    }

    private static async Task<T> AskAsync<TRequest, T>(
        AskHost ask, TRequest request, JsonTypeInfo<TRequest> written, JsonTypeInfo<T> read)
    {
        var answer = await ask(JsonSerializer.Serialize(request, written)).ConfigureAwait(false);
        try
        {
            return JsonSerializer.Deserialize(answer, read)!;
        }
        catch (JsonException)
        {
            throw new IOException("its answer is incomplete");
        }
    }

    private async Task<List<Contact>> SurveyAsync(IEnumerable<Member> hosts) =>
        [.. await Task.WhenAll(hosts.Select(SurveyAsync)).ConfigureAwait(false)];

    private async Task<Contact> SurveyAsync(Member host)
    {
        progress($"Reading {host.Name}...");
        try
        {
            var ask = await connect(host).ConfigureAwait(false);
            var survey = await AskAsync(ask, request, HostJson.Default.SurveyRequest, HostJson.Default.HostSurvey)
                .ConfigureAwait(false);
            return new(new(host.Name) { Survey = survey }, ask);
        }
        catch (Exception e) when (e is IOException or ToolMissingException)
        {
            return new(new(host.Name) { Error = e.Message });
        }
    }

    private async Task<AssessedHost> CheckAsync(Contact contact, CheckRequest guests)
    {
        if (contact is not { Ask: { } ask, Host.Survey.Outage: null })
            return contact.Host;
        try
        {
            var checks = await AskAsync(ask, guests, HostJson.Default.CheckRequest, HostJson.Default.HostChecks)
                .ConfigureAwait(false);
            progress($"{contact.Host.Name} is checked.");
            return contact.Host with { Checks = checks };
        }
        catch (IOException e)
        {
            return contact.Host with { Error = e.Message };
        }
    }
}
