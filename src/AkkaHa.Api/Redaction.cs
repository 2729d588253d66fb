using System.Collections;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Wire;
using AkkaHa.Protocol.Wire.Guests;
using IMessage = Google.Protobuf.IMessage;

namespace AkkaHa.Api;

/// <summary>
/// Removes from an answer what only admins may see: drivers' definitions, which can hold console passwords and TPM
/// keys, extra arguments, and passwords in any text. It walks the wire form, so that no field can be forgotten.
/// </summary>
internal static class Redaction
{
    public static object WithoutSecrets(object answer) => WireFormat.Edit(answer, RedactFields);

    private static bool RedactFields(IMessage message)
    {
        var isChanged = false;
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            switch (field.Accessor.GetValue(message))
            {
                case IDictionary map:
                    foreach (var key in map.Keys.Cast<object>().ToList())
                        isChanged |= Redact(map[key], value => map[key] = value);
                    break;
                case IList list:
                    foreach (var index in Enumerable.Range(0, list.Count))
                        isChanged |= Redact(list[index], value => list[index] = value);
                    break;
                case var single:
                    isChanged |= Redact(single, value => field.Accessor.SetValue(message, value));
                    break;
            }
        }

        return isChanged;
    }

    private static bool Redact(object? value, Action<object> replace)
    {
        switch (value)
        {
            case string text when SecretText.Hide(text) is var hidden && hidden != text:
                replace(hidden);
                return true;
            case ResourceDefinitionPb guest:
                var redacted = Redacted(guest.FromWire()).ToWire();
                RedactFields(redacted);
                replace(redacted);
                return true;
            default:
                return value is IMessage part && RedactFields(part);
        }
    }

    // On the wire these travel encoded among the extra arguments.
    private static ResourceDefinition Redacted(ResourceDefinition guest) => guest with
    {
        Driver = guest.Driver is { } driver ? driver with { Content = "" } : null,
        Disks = [.. guest.Disks.Select(disk => disk with { Options = SecretText.Hide(disk.Options) })],
        Hardware = guest.Hardware with
        {
            ExtraArguments = guest.Hardware.ExtraArguments.IsEmpty ? [] : [SecretText.Hidden],
        },
    };
}
