using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace AkkaHa.Simulation.Hooks;

/// <summary>
/// Makes hash codes equal in all processes. .NET randomizes them per process, and they determine the iteration order of
/// sets.
/// </summary>
public static class HashSeeds
{
    /// <summary>Sets fixed seeds. Call it before anything is hashed.</summary>
    public static void Fix()
    {
        var marvin = typeof(string).Assembly.GetType("System.Marvin", throwOnError: true)!;
        Set(marvin, "<DefaultSeed>k__BackingField", 0x0123456789ABCDEFUL);
        Set(typeof(HashCode), "s_seed", 0x12345678U);
    }

    private static void Set<T>(Type type, string name, T value)
        where T : struct
    {
        RuntimeHelpers.RunClassConstructor(type.TypeHandle);
        var field = type.GetField(name, BindingFlags.NonPublic | BindingFlags.Static)
            ?? throw new MissingFieldException(type.FullName, name);
        // Reflection cannot write a read-only field.
        var method = new DynamicMethod("Set", typeof(void), [typeof(T)], type, skipVisibility: true);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Stsfld, field);
        code.Emit(OpCodes.Ret);
        method.CreateDelegate<Action<T>>()(value);
    }
}
