using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Ipmi;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>The last test found the node's own BMC at this address. A real BMC answers there now.</summary>
[Requires("ipmi_sim", "ipmitool")]
public sealed class IdentifiedDeviceTests : IAsyncLifetime
{
    private static readonly SystemUuid _elsewhere = SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465131")!;

    private readonly TempFolder _folder = new();
    private LabPower _lab = null!;

    public async Task InitializeAsync() => _lab = await LabPower.StartAsync();

    public async Task DisposeAsync()
    {
        await _lab.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_nodes_own_BMC_powers_it_off_and_proves_it()
    {
        var device = Tested(SystemUuid.Parse(_lab.Bmc.SystemUuid)!);

        Assert.True((await device.OffAsync(Real.Pve1)).IsProof);
        Assert.Equal(PowerState.Off, (await device.StatusAsync(Real.Pve1)).State);
    }

    [Fact]
    public async Task The_BMC_of_another_machine_switches_nothing()
    {
        var off = await Tested(_elsewhere, time: new EndlessPatience()).OffAsync(Real.Pve1);

        Assert.False(off.IsProof);
        Assert.Contains("may control another host", off.Detail, StringComparison.Ordinal);
        Assert.Equal(PowerState.On, await _lab.Machine.StatusAsync());
    }

    [Fact]
    public async Task An_off_reading_of_another_machine_does_not_count_for_the_node()
    {
        await _lab.Machine.PowerOffAsync();

        Assert.Equal(PowerState.Unknown, (await Tested(_elsewhere).StatusAsync(Real.Pve1)).State);
    }

    [Fact]
    public async Task The_BMC_of_another_machine_proves_nothing_even_if_it_was_identified_late()
    {
        _folder.Script("ipmitool", $"""
            case "$*" in *guid) [ -e "{_folder["ordered"]}" ] || exec sleep 1000;; *"power off") touch "{_folder["ordered"]}";; esac
            exec ipmitool "$@"
            """);

        var off = await Tested(_elsewhere, _folder["ipmitool"]).OffAsync(Real.Pve1);

        Assert.False(off.IsProof);
        Assert.Contains("may control another host", off.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_BMC_without_the_uuid_command_is_trusted_and_not_queried_repeatedly()
    {
        _folder.Script("ipmitool", $"""
            case "$*" in *guid) echo >>"{_folder["asked"]}"; echo "IPMI command failed: Invalid command" >&2; exit 1;; esac
            exec ipmitool "$@"
            """);
        await _lab.Machine.PowerOffAsync();

        Assert.Equal(PowerState.Off, (await Tested(_elsewhere, _folder["ipmitool"]).StatusAsync(Real.Pve1)).State);
        Assert.Single(await File.ReadAllLinesAsync(_folder["asked"]));
    }

    private IdentifiedDevice Tested(SystemUuid node, string program = "ipmitool", TimeProvider? time = null)
    {
        var bmc = new IpmiDevice(new IpmiSettings("ipmi1", "127.0.0.1", "admin", _lab.Bmc.PasswordFile) { Port = _lab.Bmc.Port, Program = program }, Real.Tools, Real.Time);
        var owners = new PowerOwners();
        owners.Know(Real.Pve1, node);
        owners.Note(Real.Pve1, bmc, node);
        return new IdentifiedDevice(bmc, owners, time ?? Real.Time);
    }

    /// <summary>A clock whose timers never fire, so that a busy machine does not decide a test.</summary>
    private sealed class EndlessPatience : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
