using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>One message of libvirt's protocol; see <c>virnetprotocol.x</c>.</summary>
internal sealed record RpcMessage(int Program, int Number, bool IsReply, bool IsError, byte[] Body)
{
    // The length and six fields.
    private const int HeaderBytes = 28;
    private const int MaxBytes = 32 << 20;
    private const int Version = 1;
    private const int CallType = 0;
    private const int ReplyType = 1;

    public bool IsOf(Procedure procedure) => (Program, Number) == (procedure.Program, procedure.Number);

    public LibvirtError Error()
    {
        var error = new XdrReader(Body);
        var (number, _, text) = (error.Int(), error.Int(), error.Optional() ?? "no reason given");
        const StringSplitOptions Tidy = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        return new(number, string.Join(' ', text.Split('\n', Tidy)));
    }

    /// <summary>Encodes a call. A connection has one call at a time, so it needs no serial number.</summary>
    public static byte[] Call(Procedure procedure, byte[] arguments) => new XdrWriter()
        .Int(HeaderBytes + arguments.Length).Int(procedure.Program).Int(Version).Int(procedure.Number).Int(CallType)
        .Int(0).Int(0).Bytes(arguments).ToArray();

    /// <exception cref="IOException">The stream has ended, or is not libvirt's.</exception>
    public static async Task<RpcMessage> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var header = new XdrReader(await TakeAsync(HeaderBytes).ConfigureAwait(false));
        var (length, program, _, number) = (header.Int(), header.Int(), header.Int(), header.Int());
        var (type, _, status) = (header.Int(), header.Int(), header.Int());
        if (length is < HeaderBytes or > MaxBytes + sizeof(int))
            throw new IOException($"its message has the invalid length {length}");
        var body = await TakeAsync(length - HeaderBytes).ConfigureAwait(false);
        return new(program, number, type == ReplyType, status != 0, body);

        async Task<byte[]> TakeAsync(int count)
        {
            var bytes = new byte[count];
            var read = await stream.ReadAtLeastAsync(bytes, count, throwOnEndOfStream: false, cancellationToken)
                .ConfigureAwait(false);
            return read == count ? bytes : throw new IOException("it has closed the connection");
        }
    }
}
