using System.IO.Compression;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace AkkaHa.StartupProfile;

/// <summary>
/// Converts the lines of <see cref="JitRecorder"/> to MIBC, the profile format of crossgen2: a zipped assembly whose
/// IL refers to each method by name. .NET's own converter, dotnet-pgo, is not published on nuget.org.
/// </summary>
internal sealed class MibcWriter
{
    private readonly ModuleDefinition _profile = ModuleDefinition.CreateModule("startup", ModuleKind.Dll);
    private readonly Dictionary<string, ModuleDefinition> _modules = [];
    private readonly SortedDictionary<string, SortedDictionary<string, MethodReference>> _groups =
        new(StringComparer.Ordinal);

    // crossgen2 expects the placeholder for reference types in this fictitious assembly.
    private readonly AssemblyNameReference _canon = new("System.Private.Canon", new Version());

    public MibcWriter() => _profile.AssemblyReferences.Add(_canon);

    public int Count => _groups.Values.Sum(group => group.Count);

    public void Add(string line)
    {
        var (fields, assemblies) = (new Queue<string>(line.Split('\t')), new SortedSet<string>(StringComparer.Ordinal));
        var home = ModuleAt(fields.Peek());
        var type = ReadType(fields, assemblies);
        var method = _profile.ImportReference((MethodDefinition)home.LookupToken(int.Parse(fields.Dequeue())));
        method.DeclaringType = type;
        if (method.HasGenericParameters)
            method = Instantiate(new GenericInstanceMethod(method), method.GenericParameters.Count, fields, assemblies);

        // A group is named after the assemblies that it needs, the defining one first.
        var first = home.Assembly.Name.Name;
        var group = string.Concat(assemblies.Where(name => name != first).Prepend(first).Select(name => $"{name};"));
        _groups.TryAdd(group, new(StringComparer.Ordinal));
        _groups[group][method.FullName] = method;
    }

    public void Save(string path)
    {
        var index = Define("AssemblyDictionary");
        foreach (var (name, methods) in _groups)
        {
            var group = Define($"Assemblies_{name}");
            index.Emit(OpCodes.Ldstr, name);
            Mention(index, group.Body.Method);
            foreach (var method in methods.Values)
                Mention(group, method);
        }

        using var image = new MemoryStream();
        _profile.Write(image);
        using var archive = new ZipArchive(File.Create(path), ZipArchiveMode.Create);
        using var entry = archive.CreateEntry($"{Path.GetFileName(path)}.dll", CompressionLevel.SmallestSize).Open();
        image.WriteTo(entry);
    }

    private static void Mention(ILProcessor body, MethodReference method)
    {
        body.Emit(OpCodes.Ldtoken, method);
        body.Emit(OpCodes.Pop);
    }

    private ILProcessor Define(string name)
    {
        var method = new MethodDefinition(name, MethodAttributes.Public | MethodAttributes.Static, _profile.TypeSystem.Void);
        _profile.Types[0].Methods.Add(method);
        return method.Body.GetILProcessor();
    }

    private TypeReference ReadType(Queue<string> fields, SortedSet<string> assemblies)
    {
        var module = ModuleAt(fields.Dequeue());
        assemblies.Add(module.Assembly.Name.Name);
        var type = _profile.ImportReference((TypeDefinition)module.LookupToken(int.Parse(fields.Dequeue())));
        if (type.Name == "__Canon")
            type.Scope = _canon;
        return type.HasGenericParameters
            ? Instantiate(new GenericInstanceType(type), type.GenericParameters.Count, fields, assemblies)
            : type;
    }

    private T Instantiate<T>(T generic, int arity, Queue<string> fields, SortedSet<string> assemblies)
        where T : IGenericInstance
    {
        while (generic.GenericArguments.Count < arity)
            generic.GenericArguments.Add(ReadType(fields, assemblies));
        return generic;
    }

    private ModuleDefinition ModuleAt(string path) =>
        _modules.TryGetValue(path, out var module) ? module : _modules[path] = ModuleDefinition.ReadModule(path);
}
