using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Linux.Processes;

[Trait("Tier", "Quick")]
public sealed class CommandLineTests
{
    [Fact]
    public void A_killed_process_differs_from_one_that_is_gone_and_from_one_without_arguments()
    {
        static (bool, bool, bool) Kind(params string[] arguments) =>
            new CommandLine(arguments) is var line ? (line.IsMissing, line.IsNameAlone, line.IsComplete) : default;

        Assert.Equal((true, false, false), Kind());
        Assert.Equal((false, true, false), Kind("kvm"));
        Assert.Equal((false, false, true), Kind("kvm", ""));
    }

    [Fact]
    public void An_option_may_have_two_dashes_unless_its_exact_spelling_is_asked_for()
    {
        var line = Qemu("--name guest=web,debug-threads=on -m");

        Assert.Equal("web", line.GuestName);
        Assert.Null(line.ExactValueOf("-name"));
        Assert.Null(line.ValueOf("-m"));
    }

    [Theory]
    [InlineData("guest=mail,,old,debug-threads=on", "mail,old")]
    [InlineData("guest=mail,,,debug-threads=on", "mail,")]
    [InlineData("guest=a=b,,guest=c", "a=b,guest=c")]
    [InlineData("process=qemu,guest=mail", "mail")]
    [InlineData("vm-101,,copy,debug-threads=on", "vm-101,copy")]
    public void A_name_is_read_as_QEMU_reads_it(string value, string name)
    {
        var line = Qemu($"-name {value} -chardev socket,id=charmonitor");

        Assert.Equal((name, name), (line.GuestName, Platforms.LibvirtDomainOf(line)));
    }

    [Theory]
    [InlineData("-hda /vm/a,b.raw", "/vm/a,b.raw")]
    [InlineData("-drive file=/vm/a,,b.raw,format=raw", "/vm/a,b.raw")]
    [InlineData("""-blockdev {"driver":"file","filename":"/vm/a,\"b\".raw"}""", "/vm/a,\"b\".raw")]
    public void A_path_is_found_in_the_spelling_of_its_option(string arguments, string path)
    {
        var line = Qemu(arguments);

        Assert.True(line.Mentions(path) && line.Mentions(path, []));
        Assert.Equal(2, line.PositionOf([path]));
        Assert.Equal(path, Assert.Single(ForeignProcesses.Read(line, [path])!.Definition.Disks).Path);
    }

    [Theory]
    [InlineData("/shm/a,b", true)]
    [InlineData("/shm/a", false)]
    public void A_doubled_comma_does_not_end_the_path_of_a_memory_file(string path, bool isMemory) =>
        Assert.Equal(isMemory, Qemu("-object memory-backend-file,mem-path=/shm/a,,b,size=1G").IsMemoryFile(path));

    [Theory]
    [InlineData("-drive file=/vm/a.raw", true)]
    [InlineData("-drive file=/vm/a.raw -readconfig /etc/more.cfg", false)]
    [InlineData("-cdrom /iso/rescue.iso", true)]
    [InlineData("-cdrom /iso/rescue.iso -S", false)]
    [InlineData("-m 128", false)]
    public void Boot_disks_are_known_unless_they_may_come_from_elsewhere(string arguments, bool areKnown) =>
        Assert.Equal(areKnown, Qemu(arguments).NamesAllBootDisks);

    [Theory]
    [InlineData("-mem-path /shm/a", true)]
    [InlineData("-object memory-backend-file,mem-path=/shm/a", true)]
    [InlineData("-object memory-backend-file,mem-path=/shm/a,size=1G", true)]
    [InlineData("""-object {"mem-path":"/shm/a"}""", true)]
    [InlineData("-object memory-backend-file,mem-path=/shm/ab", false)]
    public void A_memory_file_is_recognized_in_each_spelling(string arguments, bool isMemory) =>
        Assert.Equal(isMemory, Qemu(arguments).IsMemoryFile("/shm/a"));

    [Theory]
    [InlineData("-hda /dev/vg/web", true)]
    [InlineData("-hda /dev/vg/web2", false)]
    public void A_longer_path_does_not_mention_its_prefix(string arguments, bool mentions) =>
        Assert.Equal(mentions, Qemu(arguments).Mentions("/dev/vg/web", ["/dev/vg/web2"]));

    private static CommandLine Qemu(string arguments) => new(["kvm", .. arguments.Split(' ')]);
}
