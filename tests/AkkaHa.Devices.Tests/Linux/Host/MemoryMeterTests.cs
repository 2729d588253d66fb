using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

/// <summary>A host on which the kernel reports 1,000 MiB as available.</summary>
[Trait("Tier", "Quick")]
public sealed class MemoryMeterTests : IDisposable
{
    private const long Mib = 1024 * 1024;

    private readonly TempFolder _host = new();

    public MemoryMeterTests()
    {
        Write("proc/meminfo", "MemTotal:        8000000 kB\nMemAvailable:    1024000 kB\n");
        Write("proc/self/cgroup", "0::/system.slice/akkaha.service\n");
    }

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData("", 400)]
    [InlineData("/machine.slice", 400)]
    [InlineData("/system.slice/akkaha.service", 1000)]
    public void A_limit_counts_if_it_binds_the_guests(string group, long availableMib)
    {
        Write($"sys/fs/cgroup{group}/memory.max", $"{600 * Mib}\n");
        Write($"sys/fs/cgroup{group}/memory.current", $"{500 * Mib}\n");
        Write($"sys/fs/cgroup{group}/memory.stat", $"active_file {100 * Mib}\ninactive_file {200 * Mib}\n");

        Assert.Equal(availableMib, Measure().AvailableMib);
    }

    [Fact]
    public void The_cache_of_ZFS_is_available_down_to_its_minimum()
    {
        Write("proc/spl/kstat/zfs/arcstats", $"name type data\nc_min    4    {500 * Mib}\nsize    4    {4000 * Mib}\n");

        Assert.Equal(4500, Measure().AvailableMib);
    }

    [Theory]
    [InlineData("kvm", 0, 300)]
    [InlineData("qemu-system-x86", 0, 300)]
    [InlineData("kvm", 2048, null)]
    [InlineData("start-guest.sh", 0, null)]
    public void Only_a_QEMU_with_ordinary_pages_is_measured(string name, int hugeKib, int? usedMib)
    {
        Write("proc/7/comm", $"{name}\n");
        Write("proc/7/status", $"VmRSS:\t  307200 kB\nHugetlbPages:\t{hugeKib} kB\n");

        Assert.Equal(usedMib, Measure((ResourceId.Vm(1), 7)).GuestsMib.Values.Cast<int?>().SingleOrDefault());
    }

    [Fact]
    public void A_container_counts_without_its_page_cache()
    {
        Write("sys/fs/cgroup/lxc/200/memory.stat", $"anon {50 * Mib}\nfile {900 * Mib}\nshmem {10 * Mib}\n");

        Assert.Equal([60], Measure((new(ResourceKind.Ct, 200), 7)).GuestsMib.Values);
    }

    private MemoryUse Measure(params (ResourceId, int)[] guests) => new MemoryMeter(_host.Path).Measure(guests)!;

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_host[path])!);
        _host.Write(path, text);
    }
}
