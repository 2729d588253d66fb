using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using AkkaHa.Simulation.Commands;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Workers;

// Must run before anything is hashed.
HashSeeds.Fix();
// When installed, this program is in a subdirectory of akkaha's, which holds only the assemblies that differ.
AssemblyLoadContext.Default.Resolving += (context, name) =>
{
    var file = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", $"{name.Name}.dll"));
    return File.Exists(file) ? context.LoadFromAssemblyPath(file) : null;
};
return Start(args);

// A separate method, because its assemblies are resolved when it is compiled, which needs the handler above.
[MethodImpl(MethodImplOptions.NoInlining)]
static int Start(string[] args) =>
    args is [Worker.Command, var kind, .. var rest] ? Worker.Serve(kind, rest) : SimulateCommand.Run(args);
