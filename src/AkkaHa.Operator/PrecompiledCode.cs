using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace AkkaHa.Operator;

/// <summary>The native code for generic methods that a release build puts next to each program.</summary>
internal static class PrecompiledCode
{
    public static void Load()
    {
        var image = Path.Combine(AppContext.BaseDirectory, "AkkaHa.Precompiled.dll");
        if (!File.Exists(image))
            return;
        // The runtime searches an image only once its module is initialized.
        var module = AssemblyLoadContext.Default.LoadFromAssemblyPath(image).ManifestModule;
        RuntimeHelpers.RunModuleConstructor(module.ModuleHandle);
    }
}
