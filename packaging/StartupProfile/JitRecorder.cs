using System.Diagnostics.Tracing;
using System.Reflection;

namespace AkkaHa.StartupProfile;

/// <summary>
/// Writes a line for each generic instantiation that the JIT compiles: the declaring type, the method's token, and the
/// method's type arguments. A type is its file, its token and its own arguments. Fields are separated by tabs.
/// </summary>
internal sealed class JitRecorder(string directory) : EventListener
{
    private const EventKeywords Jit = (EventKeywords)0x10;
    private const uint DynamicMethod = 1;

    // Flushed at once, because a lab's processes end by SIGKILL.
    private readonly StreamWriter _output = new(Path.Combine(directory, Path.GetRandomFileName())) { AutoFlush = true };

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime")
            EnableEvents(eventSource, EventLevel.Verbose, Jit);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        object Field(string name) => eventData.Payload![eventData.PayloadNames!.IndexOf(name)]!;
        if (eventData.EventName?.StartsWith("MethodLoadVerbose", StringComparison.Ordinal) != true
            || ((uint)Field("MethodFlags") & DynamicMethod) != 0)
            return;
        var handle = RuntimeMethodHandle.FromIntPtr((nint)(ulong)Field("MethodID"));
        var type = (Type)Query(handle, "GetDeclaringType");
        var arguments = (Type[]?)Query(handle, "GetMethodInstantiationPublic") ?? [];
        if (type.IsGenericType || arguments.Length > 0)
            _output.WriteLine($"{Describe(type)}{Field("MethodToken")}\t{string.Concat(arguments.Select(Describe))}");
    }

    private static string Describe(Type type) =>
        $"{type.Assembly.Location}\t{type.MetadataToken}\t{string.Concat(type.GenericTypeArguments.Select(Describe))}";

    // Public reflection resolves a handle only if its declaring type is already known.
    private static object Query(RuntimeMethodHandle handle, string name)
    {
        const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        var info = typeof(RuntimeMethodHandle).GetMethod("GetMethodInfo", Hidden)!;
        return typeof(RuntimeMethodHandle).GetMethod(name, Hidden, [info.ReturnType])!
            .Invoke(null, [info.Invoke(handle, null)])!;
    }
}
