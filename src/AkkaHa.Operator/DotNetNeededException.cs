using System.Runtime.CompilerServices;

namespace AkkaHa.Operator;

/// <summary>The native program cannot run this command, and must pass it to the .NET program.</summary>
internal sealed class DotNetNeededException() : Exception("The .NET program is needed for this.")
{
    /// <summary>Call this before creating an actor system, which the native program cannot do.</summary>
    /// <exception cref="DotNetNeededException">This is the native program.</exception>
    public static void ThrowIfNative()
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            throw new DotNetNeededException();
    }
}
