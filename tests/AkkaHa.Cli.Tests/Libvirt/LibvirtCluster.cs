using System.Diagnostics;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Tests.Libvirt;

/// <summary>
/// Two hosts with a real libvirtd each, and an arbiter, in a network namespace of their own. A machine is a PID
/// namespace, so that a power cut kills all of it.
/// </summary>
internal sealed class LibvirtCluster : IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(4);

    private readonly Scratch _scratch = new();
    private readonly Dictionary<int, Process> _machines = [];
    private readonly ToolRunner _tools = new(TimeProvider.System);
    private readonly Process _network;
    private readonly bool _isIPv6;

    public LibvirtCluster(bool isIPv6 = false)
    {
        _isIPv6 = isIPv6;
        Directory.CreateDirectory(Shared);
        var authority = new CertificateAuthority($"{Folder}/ca", TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(2));
        for (var host = 1; host <= 3; host++)
            authority.Issue($"pve{host}", [Address(host)], $"{Folder}/pve{host}.p12", null, TimeSpan.FromDays(1));
        var addresses = isIPv6 ? "for n in 1 2 3; do ip address add fd00:a::$n dev lo nodad; done" : ":";
        string[] network = ["--net", "sh", "-ec", $"ip link set lo up; {addresses}; echo up; read end"];
        _network = Process.Start(
            new ProcessStartInfo("unshare", network) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        Assert.Equal("up", _network.StandardOutput.ReadLine());

        // libvirt takes a directory of the local file system for unshared, though both hosts see it.
        _scratch.File("virsh", $"""
            #!/bin/sh
            [ "$4" = migrate ] && set -- "$@" --unsafe
            exec {ToolPath.Require("virsh")} "$@"
            """);
        _scratch.File("power", $"""[ "$1" != status ] || [ -e {Folder}/$2/on ] || exit 2""");
    }

    public string Folder => _scratch.Folder;

    public string Shared => $"{Folder}/shared";

    public void Dispose()
    {
        foreach (var host in _machines.Keys.ToList())
            CutPower(host);
        _network.Kill();
        _network.Dispose();
        _scratch.Dispose();
    }

    public string Address(int host) => _isIPv6 ? $"fd00:a::{host}" : $"127.0.0.{host}";

    public string Endpoint(int host) => HostText.WithPort(Address(host), 7000 + host);

    /// <summary>A file of a host's libvirt.</summary>
    public string PathOn(int host, string path) => $"{Folder}/pve{host}/root{path}";

    public string Write(string text) => _scratch.File($"{Guid.NewGuid():N}.xml", text);

    public void SwitchOn(int host)
    {
        var home = Directory.CreateDirectory($"{Folder}/pve{host}").FullName;
        File.WriteAllText($"{home}/on", "");
        File.WriteAllText($"{home}/boot-id", $"{Guid.NewGuid()}\n");
        File.WriteAllText($"{home}/machine-id", $"{host:D32}\n");
        File.WriteAllText($"{home}/node.conf", Settings(host, home));
        var boot = $"""
            exec >>{home}/log 2>&1
            hostname pve{host}; rm -rf {home}/run; chmod +x {Folder}/virsh
            [ {host} = 3 ] || unshare --mount sh '{AppContext.BaseDirectory}/libvirtd.sh' {home} {Address(host)} &
            PATH={Folder}:$PATH '{Akkaha.Program}' node run --config {home}/node.conf &
            read end
            """;
        string[] machine =
        [
            $"--net=/proc/{_network.Id}/ns/net", "unshare", "--fork", "--pid", "--uts", "--mount-proc", "--kill-child",
            "bash", "-c", boot,
        ];
        _machines[host] = Process.Start(new ProcessStartInfo("nsenter", machine) { RedirectStandardInput = true })!;
    }

    public void CutPower(int host)
    {
        // When the first process of the namespace exits, the kernel kills the others and waits for them.
        using var machine = _machines[host];
        _machines.Remove(host);
        machine.StandardInput.Close();
        machine.WaitForExit();
        File.Delete($"{Folder}/pve{host}/on");
    }

    public Task<ToolResult> TryAkkaha(params string[] arguments) =>
        Try(Akkaha.Program, [.. arguments, "--config", $"{Folder}/pve2/node.conf"]);

    public Task<ToolResult> TryVirsh(int host, params string[] arguments) =>
        Try("virsh", ["-q", "-c", $"qemu+unix:///system?socket={Folder}/pve{host}/libvirt-sock", .. arguments]);

    public Task<string> Ha(params string[] arguments) => Succeeds(TryAkkaha(arguments));

    public Task<string> Virsh(int host, params string[] arguments) => Succeeds(TryVirsh(host, arguments));

    public Task<string> Run(string program, params string[] arguments) => Succeeds(Try(program, arguments));

    public async Task Until(Func<Task<ToolResult>> ask, Predicate<string> isWanted)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (await ask() is var answer && !isWanted(answer.Output))
        {
            if (timeout.IsCancellationRequested)
                Assert.Fail($"Timed out; the last answer was: {answer.Output}{answer.Error}\n{await Diagnosis()}");
            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }
    }

    public Task UntilHa(string command, string text, bool isThere = true) =>
        Until(() => TryAkkaha(command.Split(' ')), answer => Says(answer, text, isThere));

    public Task UntilVirsh(int host, string command, string text, bool isThere = true) =>
        Until(() => TryVirsh(host, command.Split(' ')), answer => Says(answer, text, isThere));

    private static bool Says(string answer, string text, bool isThere) =>
        answer.Length > 0 && answer.Contains(text, StringComparison.Ordinal) == isThere;

    private Task<ToolResult> Try(string program, string[] arguments) =>
        _tools.RunAsync(new("nsenter", [$"--net=/proc/{_network.Id}/ns/net", program, .. arguments], _timeout));

    private async Task<string> Succeeds(Task<ToolResult> run)
    {
        var result = await run;
        if (!result.Succeeded)
            Assert.Fail($"{result.Output}{result.Error}\n{await Diagnosis()}");
        return result.Output;
    }

    private async Task<string> Diagnosis() => (await TryAkkaha("status")).Output
        + string.Join('\n', _machines.Keys.SelectMany(host => File.ReadLines($"{Folder}/pve{host}/log").TakeLast(15)));

    private string Settings(int host, string home) => $$"""
        akkaha {
          node = pve{{host}}
          data-directory = {{home}}/data
          api.socket = {{home}}/api.sock
          api.listen = "{{(_isIPv6 ? HostText.WithPort(Address(host), 4480) : "")}}"
          tls { certificate = {{Folder}}/pve{{host}}.p12, authority = {{Folder}}/ca/ca.pem }
          rehearsal.directory = {{home}}
          nodes {
            pve1 { address = "{{Endpoint(1)}}" }
            pve2 { address = "{{Endpoint(2)}}" }
            pve3 { address = "{{Endpoint(3)}}", role = arbiter }
          }
          host { boot-id-file = {{home}}/boot-id, machine-id-file = {{home}}/machine-id, guest-memory = 8GiB }
          host.guest-cpus = 32
          hypervisor {
            qemu.accelerator = tcg
            type = libvirt
            run-directory = {{home}}/run
            libvirt.uri = "qemu+unix:///system?socket={{home}}/libvirt-sock"
            libvirt.migration-uri = "qemu+tcp://{host}/system"
          }
          storage.shared { type = dir, path = {{Shared}}, shared = on }
          fencing.devices.power { type = exec, command = [sh, {{Folder}}/power], proves-off = on }
          fencing.nodes { pve1 = [[power]], pve2 = [[power]] }
          # A dozen emulated guests boot at once.
          storage-probe { deadline = 20s, rise = 1, fail-after = 60s }
          timing { acceptable-pause = 6s, freeze-tolerance = 6s, authority-ttl = 5s }
        }
        """;
}
