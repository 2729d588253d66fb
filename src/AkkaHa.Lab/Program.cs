using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using AkkaHa.Lab;

// The installed program is in a subdirectory of akkaha's, and loads the shared assemblies from there.
AssemblyLoadContext.Default.Resolving += (context, name) =>
    Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", $"{name.Name}.dll")) is var file && File.Exists(file)
        ? context.LoadFromAssemblyPath(file)
        : null;
return await Start(args).ConfigureAwait(false);

// The JIT loads a method's dependencies when it compiles the method. That must happen after the handler is set.
[MethodImpl(MethodImplOptions.NoInlining)]
static Task<int> Start(string[] args) => LabProgram.Run(args);
