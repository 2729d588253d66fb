using System.Net;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Client;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class BugReportTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly Dictionary<string, string> _secrets = [];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Requires("qemu-system-x86_64")]
    public async Task A_report_has_all_reachable_nodes_and_no_secret_with_or_without_quorum()
    {
        using var hook = new HttpListener { Prefixes = { $"http://127.0.0.1:{Ports.Free()}/" } };
        hook.Start();
        _ = RefuseAndQuote(hook);
        await using var lab = await TlsLab.Up(
            _scratch.Folder, "--hypervisor", "qemu", "--vms", "1", "--settings",
                _scratch.File("shared.conf", SharedSettings(hook.Prefixes.Single())));
        await lab.Power("off", "pve2");
        await File.AppendAllTextAsync(lab.Lab.Config("pve2"), OwnSettings(lab));
        await lab.Power("on", "pve2");
        await lab.UntilComplete();
        await PlantInState(lab);
        // Without this, the test would pass for a report that removes nothing.
        string[] leaked =
            ["console password", "alert argument", "BMC password", "libvirt console password", "argument of one node"];
        await TlsLab.Until("the tools to quote the secrets", async () =>
        {
            var raw = await lab.Run("pve1", "events") + string.Concat(TlsLab.Nodes.Select(lab.Lab.DaemonLog));
            return leaked.All(kind => raw.Contains(_secrets[kind], StringComparison.Ordinal));
        });

        var full = await Report(lab, "pve1", "full.txt", TlsLab.Nodes);
        Assert.Contains("QEMU emulator version", full, StringComparison.Ordinal);
        Assert.Contains("akkaha.alerts.web-hook = <hidden>", full, StringComparison.Ordinal);
        Assert.Contains("create the token ci", full, StringComparison.Ordinal);
        Assert.Contains("is the active CRM", full, StringComparison.Ordinal);
        Assert.Equal(2, (await lab.Try("pve1", "doctor", "--report", "full.txt")).ExitCode);

        var logged = lab.Lab.DaemonLog("pve2").Length;
        await lab.Power("off", "pve1", "pve3");
        // A minority restarts its actor system, and its port is closed meanwhile.
        await TlsLab.Until("the new actor system of pve2", () => Task.FromResult(
            lab.Lab.DaemonLog("pve2")[logged..].Contains("Remoting started", StringComparison.Ordinal)));
        await lab.Lab.Until("pve2", status => !(bool)status["quorate"]!, "the loss of quorum");
        var alone = await Report(lab, "pve2", "alone.txt", "pve2");
        Assert.Contains("no-quorum", alone, StringComparison.Ordinal);
        Assert.Contains("No answer from pve3", alone, StringComparison.Ordinal);
        Assert.Contains(
            "== pve1: settings ==", await Report(lab, "pve1", "daemon-down.txt", "pve2"), StringComparison.Ordinal);
    }

    private static async Task RefuseAndQuote(HttpListener hook)
    {
        while (true)
        {
            var call = await hook.GetContextAsync();
            call.Response.StatusCode = 500;
            call.Response.Close(Encoding.UTF8.GetBytes($"no such hook: {call.Request.Url}"), willBlock: false);
        }
    }

    private async Task<string> Report(TlsLab lab, string node, string name, params string[] answering)
    {
        await lab.Run(node, "doctor", "--report", name);
        var file = Path.Combine(_scratch.Folder, name);
        var text = await File.ReadAllTextAsync(file);
        Assert.Null(SecretFile.Problem(file));
        Assert.Empty(_secrets.Where(secret => text.Contains(secret.Value, StringComparison.Ordinal))
            .Select(secret => secret.Key));
        var head = text.Split("==", 2)[0];
        foreach (var part in answering.SelectMany(
            _ => new[] { "versions", "hardware", "settings", "problems", "events", "log" },
            (n, title) => $"== {n}: {title} =="))
            Assert.True(text.Contains(part, StringComparison.Ordinal), $"{name} lacks '{part}': {head}");
        return text;
    }

    private string Secret(string kind) => _secrets[kind] = $"S{RandomNumberGenerator.GetHexString(11)}";

    private string SecretIn(string kind, string? content = null)
    {
        var path = Path.Combine(_scratch.Folder, $"secret-{_secrets.Count}");
        SecretFile.Write(path, Encoding.UTF8.GetBytes(content ?? Secret(kind) + "\n"));
        return path;
    }

    private string SharedSettings(string hook)
    {
        var bmc = SecretIn("BMC password");
        var script = _scratch.File("page.sh", $"""
            echo "failed: $1 $2 $(cat {bmc}) <graphics passwd='{Secret("libvirt console password")}'/>" >&2
            exit 1
            """);
        return $$"""
            # {{Secret("comment")}}
            shared = {{Secret("substitution")}}
            akkaha {
              alerts.web-hook = "{{hook}}hooks/{{Secret("webhook path")}}?key={{Secret("webhook query")}}"
              alerts.command = [/bin/sh, "{{script}}", {{Secret("alert argument")}}]
              alerts.events = [operator-command]
              health.commands.web = [/bin/true, "--auth={{Secret("health argument")}}"]
              maintenance.commands.patch = [/bin/true, ${shared}]
              hypervisor.ocf.parameters.login = {{Secret("OCF parameter")}}
              quorum.lease.connection-string = "Host=db;Password={{Secret("database password")}}"
              fencing.devices {
                bmc { type = ipmi, host = "127.0.0.1", port = {{Ports.Free()}} }
                bmc { user = fence, password-file = "{{bmc}}" }
                ssh { type = ssh, key-file = "{{SecretIn("SSH key")}}" }
                pdu {
                  type = agent, agent = /bin/false
                  parameters.login = {{Secret("agent parameter")}}
                  secret-files.community = "{{SecretIn("SNMP community")}}"
                }
              }
            }
            """;
    }

    private string OwnSettings(TlsLab lab)
    {
        var (certificate, host) = (lab.CertificateOf("pve2"), lab.Api("pve2").Host);
        File.Delete(certificate);
        var password = SecretIn("PKCS#12 password");
        lab.Authority.Issue("pve2", [host], certificate, _secrets["PKCS#12 password"], TimeSpan.FromDays(60));
        using var siteKey = ECDsa.Create();
        _secrets["site key"] = siteKey.ExportPkcs8PrivateKeyPem().Split('\n')[2];
        var site = SecretIn("site key", siteKey.ExportPkcs8PrivateKeyPem());
        _secrets["Ceph key"] = $"AQ{RandomNumberGenerator.GetHexString(36)}==";
        var keyring = SecretIn("Ceph key", $"[client.vm]\n\tkey = {_secrets["Ceph key"]}\n");
        return $$"""

            akkaha {
              tls.password-file = "{{password}}"
              api.certificate = "{{site}}"
              alerts.command = [
                /bin/sh, "{{_scratch.Folder}}/page.sh",
                {{_secrets["alert argument"]}}, {{Secret("argument of one node")}}
              ]
              alerts.events = [node-up]
              storage.san {
                type = iscsi, portal = "127.0.0.1:{{Ports.Free()}}", target = "iqn.2026-01.org.example:vms"
                nodes = [pve3], user = vm, password-file = "{{SecretIn("CHAP secret")}}"
              }
              storage.ceph { type = rbd, pool = vms, monitors = ["127.0.0.1:{{Ports.Free()}}"] }
              storage.ceph { keyring = "{{keyring}}", nodes = [pve3] }
            }
            """;
    }

    private async Task PlantInState(TlsLab lab)
    {
        _secrets["token"] = (await lab.Run("pve1", "api", "token", "create", "ci")).Trim();
        _secrets["token hash"] = TokenSecret.Hash(_secrets["token"]);
        _secrets["page password"] = lab.Lab.PagePassword;
        _secrets["password hash"] = File.ReadLines(Path.Combine(lab.Lab.Folder, "tls", "users")).First().Split(':')[^1];
        _secrets["authority key"] = File.ReadLines(Path.Combine(lab.Lab.Folder, "tls", "ca-key.pem")).ElementAt(2);
        var disk = Path.Combine(lab.Lab.Folder, "shared", "200.img");
        await File.WriteAllBytesAsync(disk, new byte[1 << 20]);
        using var client = lab.Local("pve1");
        await client.AddResourceAsync(new NewResource
        {
            Id = "vm:200",
            Guest = new Guest
            {
                MemoryMib = 16,
                Disks = [new Disk { Storage = "lab", Path = disk }],
                // QEMU refuses the first, and quotes it.
                ExtraArguments =
                [
                    "-vnc", $"none,password={Secret("console password")},mistyped=on",
                    "-object", $"secret,id=luks,data={Secret("disk passphrase")}",
                ],
            },
        });
        await lab.Run("pve1", "set", "vm:100", "--health",
            $"http://user:{Secret("health URL password")}@127.0.0.1:{Ports.Free()}/?k={Secret("health URL query")}");
    }
}
