using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests.Page;

[Trait("Tier", "System")]
public sealed class ZoneTests(Chromium chromium) : IClassFixture<Chromium>
{
    [BrowserFact]
    public async Task The_nodes_show_their_zones_and_what_if_takes_one()
    {
        await using var api = await ServedApi.StartWithNetwork();
        var planned = new PlannedResource(Answers.Verdict(ResourceId.Vm(100), Reasons.Fits), "it is free");
        api.Answer = message => message switch
        {
            StatusRequest => Answers.Status with { Nodes = [Answers.Status.Nodes[0] with { Zone = new("cellar") }] },
            PlanRequest request => new PlanReply(!request.Fail.Contains(new("cellar")), [planned]),
            _ => Answers.To(message),
        };
        await using var browser = await chromium.SignIn(api.Address, "viewer");

        await browser.Sees("#node-pve1", "zone cellar");
        await browser.Show("nodes");
        await browser.Sees("#nodes", "cellar");
        await browser.Show("what-if");
        await browser.Click("#fail-cellar");

        await browser.Sees("Without zone cellar there is no quorum");
        await browser.Sees(".card.failed", "pve1");
    }
}
