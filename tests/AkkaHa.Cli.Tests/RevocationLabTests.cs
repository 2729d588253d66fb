using System.Diagnostics;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Xunit.Abstractions;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class RevocationLabTests(ITestOutputHelper output) : IDisposable
{
    private const int PromisedSeconds = 10;

    private static readonly string[] Lab = ["--hypervisor", "embedded", "--vms", "1"];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_revoked_operator_token_and_node_are_refused_on_every_node_at_once_and_after_a_restart()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, Lab);
        var (alice, sold) = (lab.CertificateOf("alice"), lab.CertificateOf("sold"));
        lab.Authority.Issue("alice", [], alice, null, TimeSpan.FromDays(1));
        File.Copy(lab.CertificateOf("pve3"), sold);
        var token = await lab.Run("pve2", "api", "token", "create", "ci", "--role", "operator");
        await using var open = OperatorClient.Start(lab.ClusterPort("pve1", alice));
        foreach (var node in TlsLab.Nodes)
        {
            await open.Ask(lab.ClusterPort(node, alice), StatusRequest.Instance);
            using var script = lab.WithToken(node, token);
            Assert.Equal(200, await TlsLab.StatusCode(script));
        }

        await lab.Run("pve1", "certificate", "revoke", "alice");
        await AssertWithinPromise("the operator", TlsLab.Nodes, async node =>
            await Record.ExceptionAsync(() =>
                open.Ask(lab.ClusterPort(node, alice), StatusRequest.Instance, TimeSpan.FromSeconds(2))) is not null
            && await IsRefused(lab, node, alice));
        await lab.Run("pve3", "api", "token", "revoke", "ci");
        await AssertWithinPromise("the token", TlsLab.Nodes, node => IsTokenRefused(lab, node, token));
        string[] staying = ["pve1", "pve2"];
        Assert.Contains(
            "The certificate of pve3 is revoked",
            await lab.Run("pve1", "node", "remove", "pve3", "--allow-downtime"),
            StringComparison.Ordinal);
        await AssertWithinPromise("the node", staying, node => IsRefused(lab, node, sold));
        Assert.Contains("would lose quorum", (await lab.Try("pve1", "certificate", "revoke", "pve2", "--force")).Error,
            StringComparison.Ordinal);

        await lab.Power("off", TlsLab.Nodes);
        await lab.Power("on", staying);
        var replacement = lab.CertificateOf("alice-new");
        lab.Authority.Issue("alice", [], replacement, null, TimeSpan.FromDays(1));
        foreach (var node in staying)
        {
            using var client = lab.WithCertificate(node, replacement);
            await TlsLab.Until($"the restart of {node}", async () => await TlsLab.StatusCode(client) == 200);
            Assert.Empty(await lab.Refusal(node, replacement));
            Assert.True(await IsRefused(lab, node, alice) && await IsRefused(lab, node, sold)
                && await IsTokenRefused(lab, node, token));
        }
    }

    [Fact]
    public async Task A_node_that_was_away_accepts_no_operator_before_it_has_the_list()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, Lab);
        var (alice, bob) = (lab.CertificateOf("alice"), lab.CertificateOf("operator"));
        lab.Authority.Issue("alice", [], alice, null, TimeSpan.FromDays(1));
        var token = await lab.Run("pve1", "api", "token", "create", "ci");
        await lab.Power("off", "pve3");
        await lab.Lab.Until("pve1", s => (string?)s["nodes"]![2]!["condition"] == "offline", "the loss of pve3");
        await lab.Run("pve1", "certificate", "revoke", "alice");
        await lab.Run("pve1", "api", "token", "revoke", "ci");
        await lab.Power("off", "pve1", "pve2");

        await lab.Power("on", "pve3");
        using var script = lab.WithToken("pve3", token);
        await TlsLab.Until("the API of pve3", async () => await TlsLab.StatusCode(script) != 0);
        Assert.Equal(503, await TlsLab.StatusCode(script));
        Assert.Contains("cannot tell which certificates", await lab.Refusal("pve3", alice), StringComparison.Ordinal);
        Assert.True((bool)(await lab.Lab.Status("pve3"))["stale"]!);

        await lab.Power("on", "pve1");
        await TlsLab.Until("pve3 to learn the list", async () => await TlsLab.StatusCode(script) is not 503);
        Assert.True(await IsRefused(lab, "pve3", alice) && await IsTokenRefused(lab, "pve3", token));
        Assert.Empty(await lab.Refusal("pve3", bob));
    }

    [Fact]
    public async Task A_running_node_that_is_revoked_is_cut_off_and_its_guest_runs_elsewhere()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, Lab);
        var victim = (string)(await lab.Lab.Status("pve1"))["crmNode"]!;
        string[] others = [.. TlsLab.Nodes.Except([victim])];
        await lab.Try(others[0], "relocate", "vm:100", victim, "--wait");
        Assert.Contains("would be cut off and fenced, with vm:100",
            (await lab.Try(others[0], "certificate", "revoke", victim)).Error, StringComparison.Ordinal);

        await lab.Run(others[0], "certificate", "revoke", victim, "--force");

        await AssertWithinPromise(victim, others, node => IsRefused(lab, node, lab.CertificateOf(victim)));
        await lab.Lab.Until(
            others[0],
            s => !(bool)s["stale"]! && (string?)s["resources"]![0]!["actual"] == "started"
                && (string?)s["resources"]![0]!["node"] != victim,
            "the failover");
    }

    [Fact]
    public async Task Restoring_an_older_backup_makes_later_revocations_valid_again_and_says_so()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, Lab);
        var (alice, backup) = (lab.CertificateOf("alice"), Path.Combine(_scratch.Folder, "backup.db"));
        lab.Authority.Issue("alice", [], alice, null, TimeSpan.FromDays(1));
        var older = await lab.Run("pve1", "api", "token", "create", "older");
        await lab.Run("pve1", "state", "backup", backup);
        await lab.Run("pve1", "certificate", "revoke", "alice");
        await lab.Run("pve1", "api", "token", "revoke", "older");
        var newer = await lab.Run("pve1", "api", "token", "create", "newer");
        await TlsLab.Until("the revocation", () => IsTokenRefused(lab, "pve1", older));
        await lab.Power("off", TlsLab.Nodes);

        await lab.Run("pve1", "state", "restore", backup, "--all-newer-are-lost", "--disarm");
        await lab.Power("on", "pve1");
        await TlsLab.Until("forced quorum", async () =>
            (await lab.Try("pve1", "quorum", "expected", "1", "--dead", "pve2,pve3")).ExitCode == 0);

        using var restored = lab.WithToken("pve1", older);
        await TlsLab.Until("the older token", async () => await TlsLab.StatusCode(restored) == 200);
        await TlsLab.Until("the operator", async () => await lab.Refusal("pve1", alice) == "");
        Assert.True(await IsTokenRefused(lab, "pve1", newer));
        Assert.Matches("incident .*Valid again.*alice.*the token older", await lab.Run("pve1", "events"));
    }

    private static async Task<bool> IsRefused(TlsLab lab, string node, string certificate)
    {
        using var client = lab.WithCertificate(node, certificate);
        return await TlsLab.StatusCode(client) == 401
            && (await lab.Refusal(node, certificate)).Contains("was revoked", StringComparison.Ordinal);
    }

    private static async Task<bool> IsTokenRefused(TlsLab lab, string node, string token)
    {
        using var client = lab.WithToken(node, token);
        return await TlsLab.StatusCode(client) == 401;
    }

    private async Task AssertWithinPromise(string what, string[] nodes, Func<string, Task<bool>> isRefused)
    {
        var began = Stopwatch.StartNew();
        await Task.WhenAll(
            nodes.Select(node => TlsLab.Until($"{node} to refuse {what}", () => isRefused(node), PromisedSeconds)));
        output.WriteLine($"{what}: refused everywhere after {began.Elapsed.TotalSeconds:0.0} s, including the checks");
    }
}
