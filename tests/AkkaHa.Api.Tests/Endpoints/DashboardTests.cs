using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AkkaHa.Api.Tests.Endpoints;

public sealed class DashboardTests
{
    [Fact]
    public async Task The_queries_of_the_dashboard_name_only_metrics_and_labels_that_a_node_serves()
    {
        await using var api = await ServedApi.Start();
        var served = await api.Http.GetStringAsync("/metrics");
        var metrics = Matches(served, @"# TYPE (\w+)");
        using var file = typeof(DashboardTests).Assembly.GetManifestResourceStream("grafana-dashboard.json")!;
        var dashboard = (await JsonNode.ParseAsync(file))!;
        var targets = dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()).ToList();

        Assert.NotEmpty(targets);
        Assert.Empty(Matches(dashboard.ToJsonString(), @"(akkaha_\w+)").Except(metrics));
        foreach (var target in targets)
        {
            var query = $"{target!["expr"]} {target["legendFormat"]}";
            var series = string.Join('\n', Matches(query, @"(akkaha_\w+)").SelectMany(
                metric => Matches(served, $@"(?m)^{metric}(\{{.*)")));
            // Prometheus adds job and instance.
            string[] known = ["job", "instance", .. Matches(series, @"(\w+)=""")];
            var lists = Matches(query, @"(?:by|on) \(([^)]*)\)").SelectMany(list => list.Split(", "));
            var labels = lists.Concat(Matches(query, @"(\w+)=~?""")).Concat(Matches(query, @"\{\{(\w+)"));
            Assert.True(!labels.Except(known).Any(), $"{query}: {string.Join(", ", labels.Except(known))}");
        }
    }

    private static List<string> Matches(string text, string pattern) =>
        [.. Regex.Matches(text, pattern).Select(match => match.Groups[1].Value)];
}
