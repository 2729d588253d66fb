using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Hypervisors.Volumes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Drivers.Volumes;

/// <summary>
/// Volumes of a group that other nodes see, too. Few test machines have a device mapper, so LVM's answers are those that LVM 2.03.16 gave with Linux 6.1.
/// </summary>
public sealed class SharedVolumesTests
{
    private const string Volume = "/dev/akvg/vm-100-disk-0";
    private static readonly VmDefinition Guest = new(ResourceId.Vm(100), Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0100"), [new VmDisk(Volume), new VmDisk("/mnt/vm/100.raw")]);

    private readonly Lvm _lvm = new();
    private readonly SharedVolumes _volumes;

    public SharedVolumesTests() => _volumes = new SharedVolumes(
        [StorageDefinition.Create("san", StorageType.Lvm, "/dev/akvg", shared: true), StorageDefinition.Create("own", StorageType.Lvm, "/dev/local")], _lvm);

    [Fact]
    public async Task One_is_active_before_its_guest_opens_it_and_released_when_the_guest_has_ended()
    {
        var hypervisor = new RecordingHypervisor();
        await using var host = new VmHost(hypervisor, Real.Time, volumes: _volumes);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        _lvm.OnChange = change => hypervisor.Calls.Enqueue(change);

        Assert.True((await host.StartAsync(Guest, Real.Token(1))).Runs);
        Assert.Equal([$"sy {Volume}", "spawn vm:100", "continue vm:100"], hypervisor.Calls);
        await host.KillAsync(Guest.Id);

        await Real.EventuallyAsync(() => hypervisor.Calls.LastOrDefault(), call => call == $"n {Volume}", "the release");
    }

    [Fact]
    public async Task One_that_cannot_be_had_keeps_the_guest_from_being_started_and_says_why()
    {
        _lvm.Problem = "  Failed to find logical volume \"akvg/vm-100-disk-0\"\n";
        var hypervisor = new RecordingHypervisor();
        await using var host = new VmHost(hypervisor, Real.Time, volumes: _volumes);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));

        var outcome = await host.StartAsync(Guest, Real.Token(1));

        Assert.Equal((StartVerdict.DiskMissing, null), (outcome.Verdict, outcome.Guest));
        Assert.EndsWith("cannot be activated here: Failed to find logical volume \"akvg/vm-100-disk-0\"", outcome.Detail, StringComparison.Ordinal);
        Assert.Empty(hypervisor.Calls);
    }

    [Fact]
    public async Task The_late_word_of_an_end_takes_nothing_from_a_guest_that_is_being_started_again()
    {
        Assert.Null(await _volumes.ActivateAsync(Guest));
        await _volumes.EndedAsync(Guest.Id);
        await _volumes.StartedAsync(Guest.Id, mayLive: true);
        Assert.Equal([$"sy {Volume}"], _lvm.Changes);

        _lvm.Problem = "  Logical volume akvg/vm-100-disk-0 in use.\n";
        await _volumes.EndedAsync(Guest.Id);
        Assert.Equal([$"sy {Volume}", $"n {Volume}"], _lvm.Changes);
    }

    [Fact]
    public async Task Those_of_a_guest_that_an_earlier_daemon_has_started_are_released_as_well()
    {
        _volumes.Know([new GuestTraits(Guest.Id, Guest.Uuid, [Volume, "/dev/local/other", "/mnt/vm/100.raw"])]);

        await _volumes.EndedAsync(Guest.Id);

        Assert.Equal([$"n {Volume}"], _lvm.Changes);
    }

    private sealed class Lvm : IToolRunner
    {
        public ConcurrentQueue<string> Changes { get; } = new();

        public Action<string>? OnChange { get; set; }

        public string? Problem { get; set; }

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            Assert.Equal(("lvchange", "--activate"), (command.Program, command.Arguments[0]));
            var change = $"{command.Arguments[1]} {command.Arguments[2]}";
            Changes.Enqueue(change);
            OnChange?.Invoke(change);
            return Task.FromResult(new ToolResult(new ProcessExit(Problem is null ? 0 : 5, null), false, "", Problem ?? "", TimeSpan.Zero));
        }
    }
}
