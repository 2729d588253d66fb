using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Rpc;

[Trait("Tier", "Quick")]
public sealed class RpcDecoderTests
{
    private static readonly Guid Web = Guid.Parse("00010203-0405-0607-0809-0a0b0c0d0e0f");

    // One domain, with a parameter of each type.
    private static readonly byte[] States = RpcMessage.Call(Procedure.GetStates, new XdrWriter()
        .Int(1).Text("wéb").Uuid(Web).Int(7).Int(5)
        .Text("text").Int(7).Text("abcde").Text("ratio").Int(5).Long(1).Text("bytes").Int(4).Long(1L << 40)
        .Text("state.state").Int(1).Int(3).Text("state.reason").Int(2).Int(5).ToArray());

    private static readonly byte[] Event = RpcMessage.Call(
        Procedure.LifecycleEvent, new XdrWriter().Int(0).Domain(Web).Int(5).Int(3).ToArray());

    [Fact]
    public void Values_are_big_endian_and_padded() => Assert.Equal(
        "00000001" + "00000005" + "6162636465000000" + "0000000100000002" + "000102030405060708090A0B0C0D0E0F",
        Convert.ToHexString(new XdrWriter().Optional("abcde").Long((1L << 32) + 2).Uuid(Web).ToArray()));

    [Fact]
    public async Task Parameters_of_other_types_are_skipped()
    {
        var state = Assert.Single(new XdrReader((await ReadAsync(States)).Body).List(DomainState.Read));

        Assert.Equal((new DomainIdentity("wéb", Web, 7), true), (state.Domain, state.IsPausedByDiskError));
    }

    [Theory]
    [InlineData(27)]
    [InlineData(-1)]
    [InlineData(33 << 20)]
    public async Task A_message_of_an_impossible_length_is_refused_unread(int length)
    {
        var refusal = await Assert.ThrowsAsync<IOException>(
            () => ReadAsync([.. new XdrWriter().Int(length).ToArray(), .. States[4..]]));

        Assert.Contains($"length {length}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_count_allocates_nothing_that_the_message_lacks()
    {
        var reader = new XdrReader(new XdrWriter().Int(int.MaxValue).Domain(Web).ToArray());
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<IOException>(() => reader.List(each => each.Domain()));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Fact]
    public async Task A_damaged_message_is_decoded_or_refused()
    {
        var random = new Random(105);
        var (decoded, refused) = (0, 0);
        Action<RpcMessage>[] decoders =
        [
            message => new XdrReader(message.Body).List(DomainState.Read),
            message => JobStats.Read(new XdrReader(message.Body)),
            message => LifecycleEvent.Of(message),
            message => message.Error(),
        ];
        for (var round = 0; round < 5000; round++)
        {
            byte[] bytes = [.. round % 2 == 0 ? States : Event];
            for (var changes = random.Next(1, 4); changes > 0; changes--)
                bytes[random.Next(2, bytes.Length)] = (byte)(random.Next(2) == 0 ? random.Next(9) : random.Next(256));
            try
            {
                decoders[random.Next(decoders.Length)](await ReadAsync(bytes));
                decoded++;
            }
            catch (IOException)
            {
                refused++;
            }
        }

        Assert.True(decoded > 500 && refused > 500, $"{decoded} were decoded, and {refused} refused");
    }

    [Theory]
    [InlineData("qemu:///system", false, "libvirt-sock")]
    [InlineData("qemu:///system", true, "virtqemud-sock")]
    [InlineData("qemu:///system?mode=legacy", true, "libvirt-sock")]
    [InlineData("qemu+unix:///system?mode=direct", false, "virtqemud-sock")]
    public void The_modular_daemon_is_preferred_where_it_listens(string uri, bool isModular, string expected)
    {
        using var folder = new TempFolder();
        if (isModular)
            folder.Write("virtqemud-sock", "");

        var address = new LibvirtAddress(uri);

        Assert.Equal((folder[expected], "qemu:///system"), (address.SocketIn(folder.Path), address.Name));
    }

    private static Task<RpcMessage> ReadAsync(byte[] bytes) => RpcMessage.ReadAsync(new MemoryStream(bytes), default);
}
