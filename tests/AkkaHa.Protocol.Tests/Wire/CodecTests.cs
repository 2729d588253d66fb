using System.Collections;
using System.Reflection;
using AkkaHa.Core.Log;
using AkkaHa.Protocol.Wire;
using Google.Protobuf;

namespace AkkaHa.Protocol.Tests.Wire;

public class CodecTests
{
    [Fact]
    public void Every_message_survives_a_round_trip()
    {
        foreach (var message in Samples.All)
        {
            var codec = Codecs.All.Single(c => c.Type == message.GetType());

            var back = codec.Read(codec.Write(message));

            Assert.Equal(Show(message), Show(back));
        }
    }

    [Fact]
    public void Every_codec_has_a_sample_so_that_none_goes_untested() =>
        Assert.Empty(Codecs.All.Select(c => c.Type).Except(Samples.All.Select(m => m.GetType())));

    [Fact]
    public void Every_log_command_has_a_wire_form()
    {
        var commands = typeof(LogCommand).Assembly.GetTypes().Where(t => t.IsSubclassOf(typeof(LogCommand)) && !t.IsAbstract);

        Assert.Empty(commands.Except(Samples.Commands.Select(c => c.GetType())));
    }

    [Fact]
    public void Every_journal_event_and_message_of_the_log_has_a_codec()
    {
        Type[] roots = [typeof(JournalEvent), typeof(ReplicaRequest), typeof(ReplicaReply)];
        var types = typeof(LogCommand).Assembly.GetTypes().Where(t => !t.IsAbstract && roots.Any(t.IsSubclassOf));

        Assert.Empty(types.Except(Codecs.All.Select(c => c.Type)));
    }

    [Fact]
    public void Every_property_has_a_non_default_sample_so_that_omissions_are_detected()
    {
        var sampled = new Dictionary<string, bool>(StringComparer.Ordinal);
        foreach (var message in Samples.All)
            Collect(message, sampled);

        var left = sampled.Where(s => !s.Value).Select(s => s.Key).Order().ToList();
        Assert.True(left.Count == 0, string.Join('\n', left));
    }

    [Fact]
    public void Manifests_are_unique() => Assert.Equal(Codecs.All.Count, Codecs.All.Select(c => c.Manifest).Distinct().Count());

    [Fact]
    public void Truncated_or_corrupted_input_fails_only_with_a_decoding_error()
    {
        var chance = new Random(1);
        foreach (var message in Samples.All)
        {
            var codec = Codecs.All.Single(c => c.Type == message.GetType());
            var bytes = codec.Write(message);
            for (var i = 0; i < 50 && bytes.Length > 0; i++)
            {
                var broken = bytes[..chance.Next(bytes.Length)].ToArray();
                if (broken.Length > 0)
                    broken[chance.Next(broken.Length)] ^= (byte)chance.Next(256);
                try
                {
                    codec.Read(broken);
                }
                catch (Exception e) when (e is InvalidProtocolBufferException or FormatException or ArgumentException)
                {
                    // Dropped and counted by the transport.
                }
            }
        }
    }

    private static void Collect(object? value, Dictionary<string, bool> sampled)
    {
        if (value is IDictionary map)
        {
            Collect(map.Keys, sampled);
            Collect(map.Values, sampled);
        }
        else if (value is IEnumerable list and not string)
        {
            foreach (var item in list)
                Collect(item, sampled);
        }
        else if (value is not null && value.GetType().Namespace!.StartsWith("AkkaHa.", StringComparison.Ordinal) && !value.GetType().IsEnum)
        {
            foreach (var property in value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(p => p.CanWrite && p.GetIndexParameters().Length == 0))
            {
                var part = property.GetValue(value);
                var name = $"{value.GetType().Name}.{property.Name}";
                var isDefault = Show(part) is "null" or "" or "[]" or "{}" || (property.PropertyType.IsValueType && part is not IEnumerable && Show(part) == Show(Activator.CreateInstance(property.PropertyType)));
                sampled[name] = sampled.GetValueOrDefault(name) || !isDefault;
                Collect(part, sampled);
            }
        }
    }

    /// <summary>
    /// Prints a value in full, with the elements of its collections, because records compare collections by reference.
    /// </summary>
    private static string Show(object? value) => value switch
    {
        null => "null",
        string or Guid or DateTimeOffset => value.ToString()!,
        _ when value.GetType().IsPrimitive || value.GetType().IsEnum => value.ToString()!,
        IDictionary map => "{" + string.Join(",", map.Keys.Cast<object>().Select(k => Show(k) + "=" + Show(map[k]))) + "}",
        IEnumerable list => "[" + string.Join(",", list.Cast<object?>().Select(Show)) + "]",
        _ => value.GetType().Name + "(" + string.Join(",", value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(p => p.GetIndexParameters().Length == 0)
            .Select(p => p.Name + ":" + Show(p.GetValue(value)))) + ")",
    };
}
