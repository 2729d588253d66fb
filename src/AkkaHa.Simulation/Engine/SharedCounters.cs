using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Util.Internal;

namespace AkkaHa.Simulation.Engine;

/// <summary>
/// Resets Akka.NET's static counters, which all actor systems share, so that every run starts with their initial
/// values.
/// </summary>
internal static class SharedCounters
{
    private static readonly List<(FieldInfo Field, int First)> _counters = [.. Find()];

    public static void Reset()
    {
        foreach (var (field, first) in _counters)
        {
            if (field.GetValue(null) is AtomicCounter counter)
                counter.GetAndSet(first);
            else
                field.SetValue(null, first);
        }
    }

    private static IEnumerable<(FieldInfo Field, int First)> Find()
    {
        Assembly[] assemblies =
        [
            typeof(Akka.Actor.ActorSystem).Assembly,
            typeof(Akka.Remote.RemoteSettings).Assembly,
            typeof(Akka.Cluster.Cluster).Assembly,
            typeof(Akka.Cluster.Tools.Singleton.ClusterSingletonManager).Assembly,
            typeof(Akka.Persistence.Persistence).Assembly,
        ];
        var statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        foreach (var field in assemblies.SelectMany(a => a.GetTypes()).Where(t => !t.ContainsGenericParameters)
            .SelectMany(t => t.GetFields(statics)))
        {
            var isNumber = field.FieldType == typeof(int) && !field.IsInitOnly && !field.IsLiteral
                && !field.IsDefined(typeof(ThreadStaticAttribute));
            if (!isNumber && field.FieldType != typeof(AtomicCounter))
                continue;
            RuntimeHelpers.RunClassConstructor(field.DeclaringType!.TypeHandle);
            yield return (field, field.GetValue(null) is AtomicCounter counter ? counter.Current : (int)field.GetValue(null)!);
        }
    }
}
