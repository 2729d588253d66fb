using System.Text;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Diagnostics;

public sealed class SecretFilterTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("akkaha-filter-").FullName;
    private readonly NodeSettings _settings;

    public SecretFilterTests()
    {
        Directory.CreateDirectory($"{_root}/secrets");
        SecretFile.Write($"{_root}/secrets/bmc.previous", "old pass\n"u8);
        SecretFile.Write($"{_root}/bmc", Encoding.UTF8.GetBytes("\uFEFFon3\r\n"));
        SecretFile.Write($"{_root}/pager", "pager-Key-9\n"u8);
        File.WriteAllText($"{_root}/node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = "{{_root}}/data"
              nodes.pve1.address = "127.0.0.1:4400"
              timing.boot-grace = 7m
              alerts.web-hook = "https://hooks.example.org/services/T0123456/abcdefghijklmnopqrst"
              alerts.command = [/usr/bin/page, --key-file, "{{_root}}/pager", "curl -u me:Tr0ub4dor"]
              fencing.devices.bmc { type = ipmi, host = "127.0.0.1", user = fence, password-file = "{{_root}}/bmc" }
              fencing.nodes.pve1 = [[bmc]]
              hypervisor.ocf.parameters.anything = opensesame
              quorum.lease.connection-string = "Host=db;Password=hunter2"
            }
            """);
        _settings = SettingsReader.ReadFile($"{_root}/node.conf");
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("login with on3 failed", "on3")]
    [InlineData("login with old pass failed", "old pass")]
    [InlineData("GET /login?p=old%20pass", "old%20pass")]
    [InlineData("no channel abcdefghijklmnopqrst", "abcdefghijklmnopqrst")]
    [InlineData("bad key pager-Key-9", "pager-Key-9")]
    [InlineData("curl: Tr0ub4dor is wrong", "Tr0ub4dor")]
    [InlineData("the agent got opensesame", "opensesame")]
    [InlineData("login with hunter2 failed", "hunter2")]
    [InlineData("<graphics type='vnc' passwd='two words'/>", "words")]
    [InlineData("-spice port=1,password=a,,comma", "comma")]
    [InlineData("-object secret,id=vnc,data=console", "console")]
    [InlineData("qemu-system-x86_64: -unknown whatever it is: invalid option", "whatever")]
    [InlineData("""{"password": "injson"}""", "injson")]
    [InlineData("http://me:p@ss@10.0.0.5/health answered 500", "ss@")]
    [InlineData("https://10.0.0.5/health?auth=xyzzy answered 500", "xyzzy")]
    [InlineData("iscsi://user%chap@10.0.0.9/iqn/1", "chap")]
    [InlineData("rbd:pool/disk:key=AQBf8x:mon_host=a", "AQBf8x")]
    [InlineData("Authorization: Bearer eyJhbGciOi.abc", "eyJhbGciOi")]
    [InlineData("admin admin pbkdf2-sha512:210000:c2FsdA==:aGFzaA==", "aGFzaA")]
    [InlineData("-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----", "MHcCAQEE")]
    public void A_quoted_secret_is_removed(string text, string secret) =>
        Assert.DoesNotContain(secret, new SecretFilter(_settings).Apply(text), StringComparison.Ordinal);

    [Theory]
    [InlineData("pve1 has seen session3 of akka.tcp://akkaha@127.0.0.1:4400/user/lrm")]
    [InlineData("/usr/bin/page failed: curl exited with code 7")]
    public void Other_text_is_kept(string text) => Assert.Equal(text, new SecretFilter(_settings).Apply(text));

    [Theory]
    [InlineData("cluster")]
    [InlineData("node")]
    [InlineData("fence")]
    public void A_password_that_is_one_of_our_words_leaves_no_gap_that_would_reveal_it(string word)
    {
        SecretFile.Write($"{_root}/secrets/word", Encoding.UTF8.GetBytes(word));
        const string Ours = "The node has left the cluster, and has no fence device";

        var filtered = new SecretFilter(_settings).Apply($"{Ours}: ipmitool -P {word} failed: bad password '{word}'");

        Assert.Equal($"{Ours}: ipmitool -P <hidden> failed: bad password '<hidden>'", filtered);
    }

    [Fact]
    public void Only_settings_that_are_known_to_be_harmless_are_shown()
    {
        var lines = ReportedSettings.Lines(_settings).ToList();

        Assert.Contains("akkaha.timing.boot-grace = \"7m\"", lines);
        Assert.Contains("akkaha.fencing.devices.bmc.type = \"ipmi\"", lines);
        Assert.Contains("akkaha.alerts.command = [/usr/bin/page, <hidden>]", lines);
        Assert.Contains("akkaha.alerts.web-hook = <hidden>", lines);
        Assert.Contains("akkaha.hypervisor.ocf.parameters.anything = <hidden>", lines);
    }
}
