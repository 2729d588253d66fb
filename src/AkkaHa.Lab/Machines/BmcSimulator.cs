using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>The settings of a lab machine's simulated BMC.</summary>
/// <param name="Name">The machine's name.</param>
/// <param name="DirectoryPath">The BMC's directory.</param>
/// <param name="Port">Its UDP port.</param>
/// <param name="PowerScript">The machine's power script: <c>SCRIPT on|off|status</c>.</param>
public sealed record BmcSettings(string Name, string DirectoryPath, int Port, string PowerScript)
{
    /// <summary>The address it listens on.</summary>
    public string Address { get; init; } = "127.0.0.1";

    /// <summary>The system UUID that it reports, derived from the machine's name.</summary>
    public string SystemUuid => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Name)))[..32];

    /// <summary>The user with administrator privilege.</summary>
    public string User { get; init; } = "admin";

    /// <summary>Its password, at most 16 characters.</summary>
    public required string Password { get; init; }
}

/// <summary>How a simulated BMC misbehaves.</summary>
public enum BmcFault
{
    /// <summary>It works correctly.</summary>
    None,

    /// <summary>It acknowledges every power command and does nothing.</summary>
    Lies,

    /// <summary>It executes a power command seconds after acknowledging it.</summary>
    Slow,

    /// <summary>It stops answering, but its port stays open.</summary>
    Hangs,
}

/// <summary>
/// A BMC simulated by <c>ipmi_sim</c> (package openipmi), which powers a lab machine through real IPMI over UDP. It
/// runs in its own session, and other processes find it through its directory.
/// </summary>
public sealed class BmcSimulator
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PingWait = TimeSpan.FromMilliseconds(200);

    private readonly BmcSettings _settings;
    private readonly TimeProvider _time;

    private BmcSimulator(BmcSettings settings, TimeProvider time)
    {
        _settings = settings;
        _time = time;
    }

    /// <summary>Whether the simulator is installed.</summary>
    public static bool IsInstalled => ToolPath.Find("ipmi_sim") is not null;

    /// <summary>Its UDP port.</summary>
    public int Port => _settings.Port;

    /// <summary>The system UUID that it reports.</summary>
    public string SystemUuid => _settings.SystemUuid;

    /// <summary>The password file for the fence device, with mode 0600.</summary>
    public string PasswordFile => Path.Combine(_settings.DirectoryPath, "password");

    private string SimulatorPidFile => Path.Combine(_settings.DirectoryPath, "ipmi_sim.pid");

    /// <summary>Writes the simulator's files. It starts nothing and does not disturb a running simulator.</summary>
    public static BmcSimulator Create(BmcSettings settings, TimeProvider time)
    {
        Directory.CreateDirectory(Path.Combine(settings.DirectoryPath, "state"));
        var bmc = new BmcSimulator(settings, time);
        File.WriteAllText(Path.Combine(settings.DirectoryPath, "bmc.emu"), BmcScripts.Emulator);
        File.WriteAllText(Path.Combine(settings.DirectoryPath, "bmc.conf"), BmcScripts.Configuration(settings));
        File.WriteAllText(Path.Combine(settings.DirectoryPath, "chassis.sh"), BmcScripts.Chassis(settings));
        File.WriteAllText(bmc.PasswordFile, settings.Password + "\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(
                Path.Combine(settings.DirectoryPath, "chassis.sh"),
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            foreach (var secret in (string[])[bmc.PasswordFile, Path.Combine(settings.DirectoryPath, "bmc.conf")])
                File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        return bmc;
    }

    /// <summary>Starts it and waits until it answers.</summary>
    /// <exception cref="ToolMissingException">ipmi_sim is not installed.</exception>
    /// <exception cref="InvalidOperationException">It did not start, for example on a port in use.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        if (PidFile.Open(SimulatorPidFile) is not null)
            return;
        if (!IsPortFree())
        {
            throw new InvalidOperationException(
                $"The BMC simulator of {_settings.Name} cannot start: UDP port {_settings.Port.ToString(CultureInfo.InvariantCulture)} on {_settings.Address} is in use.");
        }
        var log = Path.Combine(_settings.DirectoryPath, "ipmi_sim.log");
        File.Delete(log);
        string[] arguments = ["-n", "-c", "bmc.conf", "-f", "bmc.emu", "-s", "state"];
        using var child = ChildProcess.Start(new ChildOptions("ipmi_sim", arguments)
        {
            WorkingDirectory = _settings.DirectoryPath,
            Output = ChildStream.AppendTo(log),
            Error = ChildStream.AppendTo(log),
        });
        PidFile.Write(SimulatorPidFile, child.Process.Id);
        var started = _time.GetTimestamp();
        while (!await AnswersAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!child.Process.HasExited && _time.GetElapsedTime(started) < StartTimeout)
                continue;
            await child.Process.KillAndWaitAsync(StartTimeout, _time).ConfigureAwait(false);
            var lastLogLine = File.Exists(log) ? File.ReadLines(log).LastOrDefault() : null;
            throw new InvalidOperationException($"The BMC simulator of {_settings.Name} does not answer on UDP port "
                + $"{_settings.Port.ToString(CultureInfo.InvariantCulture)}; is the port in use? {lastLogLine}".TrimEnd());
        }
    }

    /// <summary>Stops the BMC, as if it had lost power. The machine keeps running.</summary>
    public async Task StopAsync()
    {
        if (PidFile.Open(SimulatorPidFile) is { } simulator)
            await simulator.KillAndWaitAsync(StartTimeout, _time).ConfigureAwait(false);
    }

    /// <summary>Sets the fault that applies from now on.</summary>
    public void SetFault(BmcFault fault)
    {
        File.WriteAllText(Path.Combine(_settings.DirectoryPath, "fault"), fault.ToString().ToLowerInvariant());
        PidFile.Open(SimulatorPidFile)?.Signal(fault == BmcFault.Hangs ? LibC.SigStop : LibC.SigCont);
    }

    // Checked before the start: another simulator on the port would answer the ping instead.
    private bool IsPortFree()
    {
        var address = IPAddress.Parse(_settings.Address);
        using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Bind(new IPEndPoint(address, _settings.Port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<bool> AnswersAsync(CancellationToken stop)
    {
        if (await PresencePing.IsAnsweredAsync(_settings.Address, Port, PingWait, _time, stop).ConfigureAwait(false))
            return true;
        // A closed port fails at once, so delay the retry.
        await Task.Delay(TimeSpan.FromMilliseconds(20), _time, stop).ConfigureAwait(false);
        return false;
    }
}
