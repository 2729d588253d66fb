using System.Reflection;
using AkkaHa.Simulation.Hooks;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace AkkaHa.Simulation.Rewriter;

/// <summary>
/// Redirects an assembly's calls for time, randomness and threads to <see cref="MachineCalls"/>, and lists the
/// suspicious calls that remain.
/// </summary>
internal sealed class AssemblyRewriter
{
    /// <summary>
    /// Calls that make a run nondeterministic if they are reached. Each call site must be listed as known.
    /// </summary>
    private static readonly string[] _suspicious =
    [
        "System.Threading.Timer::", "System.Timers.", "System.Threading.PeriodicTimer",
        "System.Threading.Thread::.ctor", "System.Threading.Thread::Start",
        "System.Diagnostics.Stopwatch::GetTimestamp", "System.Diagnostics.Stopwatch::GetElapsedTime",
        "System.TimeProvider::get_System",
        "System.Threading.WaitHandle::", "System.Threading.ManualResetEventSlim::Wait",
        "System.Threading.Monitor::Wait", "System.Threading.SemaphoreSlim::Wait",
        "System.Threading.CountdownEvent::Wait", "System.Threading.Tasks.Task::Wait",
        "System.Threading.Tasks.Task`1::Wait", "System.Threading.Tasks.Parallel::",
        "System.Security.Cryptography.RandomNumberGenerator::",
        "System.Runtime.CompilerServices.RuntimeHelpers::GetHashCode",
    ];

    /// <summary>
    /// The methods that <see cref="ResultCache"/> caches. Each must be pure, have at most two arguments including the
    /// instance, and return a result that is never modified.
    /// </summary>
    private static readonly string[] _cached =
    [
        "Akka.Configuration.ConfigurationFactory::ParseString(System.String)",
        "Akka.Configuration.ConfigurationFactory::FromResource(System.String,System.Reflection.Assembly)",
        "Akka.Configuration.Config::WithFallback(Akka.Configuration.Config)",
        "Akka.Configuration.Config::GetConfig(System.String)",
        "Akka.Configuration.Config::Contains(Akka.Configuration.Config)",
        "Akka.Cluster.MembershipState::get_Leader()",
    ];

    private readonly DefaultAssemblyResolver _resolver = new();
    private readonly Dictionary<string, (MethodInfo Method, string? Within)> _replacements = typeof(MachineCalls)
        .GetMethods()
        .SelectMany(method => method.GetCustomAttributes<InPlaceOfAttribute>().Select(a => (a.Call, method, a.Within)))
        .ToDictionary(r => r.Call, r => (r.method, r.Within));

    /// <param name="directories">The directories in which referenced assemblies are resolved.</param>
    public AssemblyRewriter(IEnumerable<string> directories)
    {
        foreach (var directory in directories.Distinct())
            _resolver.AddSearchDirectory(directory);
    }

    /// <summary>The suspicious calls that remain, each as "Assembly Type.Method calls Call".</summary>
    public SortedSet<string> Remaining { get; } = new(StringComparer.Ordinal);

    public int Redirected { get; private set; }

    public void Rewrite(string from, string to)
    {
        using var assembly = AssemblyDefinition.ReadAssembly(from, new ReaderParameters { AssemblyResolver = _resolver });
        var module = assembly.MainModule;
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody))
        {
            foreach (var instruction in method.Body.Instructions.Where(IsCall))
            {
                var called = (MethodReference)instruction.Operand;
                var call = NameOf(called);
                var caller = method.DeclaringType.FullName;
                if (_replacements.TryGetValue(call, out var replacement) && (replacement.Within ?? caller) == caller)
                {
                    instruction.Operand = Reference(module, replacement.Method, called);
                    if (instruction.OpCode.Code != Code.Ldftn)
                        instruction.OpCode = OpCodes.Call;
                    Redirected++;
                }
                else if (_suspicious.Any(s => call.StartsWith(s, StringComparison.Ordinal)))
                {
                    Remaining.Add($"{assembly.Name.Name} {caller}.{method.Name} calls {call}");
                }
            }
        }

        foreach (var method in module.GetTypes().SelectMany(type => type.Methods).Where(m => _cached.Contains(NameOf(m))).ToList())
            AddCaching(method);
        assembly.Write(to);
    }

    private static bool IsCall(Instruction instruction) =>
        instruction.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj or Code.Ldftn;

    private static void AddCaching(MethodDefinition method)
    {
        var module = method.Module;
        var code = method.Body.GetILProcessor();
        Instruction[] Arguments() =>
        [
            code.Create(OpCodes.Ldstr, NameOf(method)), code.Create(OpCodes.Ldarg_0),
            method.Parameters.Count + (method.HasThis ? 1 : 0) == 1 ? code.Create(OpCodes.Ldnull) : code.Create(OpCodes.Ldarg_1),
        ];
        Instruction Call(string name) => code.Create(OpCodes.Call, module.ImportReference(typeof(ResultCache).GetMethod(name)));
        foreach (var end in method.Body.Instructions.Where(i => i.OpCode.Code == Code.Ret).ToList())
        {
            Instruction[] epilogue =
            [
                code.Create(OpCodes.Box, method.ReturnType), .. Arguments(), Call(nameof(ResultCache.Keep)),
                code.Create(OpCodes.Unbox_Any, method.ReturnType),
            ];
            foreach (var instruction in epilogue)
                code.InsertBefore(end, instruction);
        }

        var first = method.Body.Instructions[0];
        // On a cache miss, the null result is still on the stack.
        var isNew = code.Create(OpCodes.Pop);
        Instruction[] prologue =
        [
            .. Arguments(), Call(nameof(ResultCache.Find)), code.Create(OpCodes.Dup),
            code.Create(OpCodes.Brfalse, isNew), code.Create(OpCodes.Unbox_Any, method.ReturnType),
            code.Create(OpCodes.Ret), isNew,
        ];
        foreach (var instruction in prologue)
            code.InsertBefore(first, instruction);
    }

    private static string NameOf(MethodReference method)
    {
        var parameters = string.Join(',', method.Parameters.Select(p => p.ParameterType.FullName));
        return $"{method.DeclaringType.GetElementType().FullName}::{method.Name}({parameters})";
    }

    private static MethodReference Reference(ModuleDefinition module, MethodInfo replacement, MethodReference called)
    {
        var reference = module.ImportReference(replacement);
        if (!replacement.IsGenericMethod)
            return reference;
        var generic = new GenericInstanceMethod(reference);
        generic.GenericArguments.Add(((GenericInstanceType)called.DeclaringType).GenericArguments.Single());
        return generic;
    }
}
