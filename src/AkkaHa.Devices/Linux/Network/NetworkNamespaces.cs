using System.Runtime.ExceptionServices;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// Named network namespaces (ip-netns(8)). A command may start a guest in one, and the namespace and its connections
/// outlive the guest.
/// </summary>
internal static class NetworkNamespaces
{
    private const string NetnsDirectory = "/run/netns";
    private const int CloneNewNet = 0x40000000;

    /// <summary>Their files.</summary>
    public static string[] Named() => Directory.Exists(NetnsDirectory) ? Directory.GetFiles(NetnsDirectory) : [];

    /// <summary>Runs an action in a namespace. Does nothing if it is gone, or this process may not enter it.</summary>
    public static void Within(string file, Action action)
    {
        var descriptor = LibC.Open(file, LibC.OReadOnly | LibC.OCloseOnExec, 0);
        if (descriptor < 0)
            return;
        ExceptionDispatchInfo? failure = null;
        void Enter()
        {
            try
            {
                if (LibC.SetNamespace(descriptor, CloneNewNet) == 0)
                    action();
            }
#pragma warning disable CA1031 // Whatever the action throws is thrown to the caller.
            catch (Exception e)
#pragma warning restore CA1031
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        }

        try
        {
#pragma warning disable RS0030 // A thread stays in the namespace that it has entered, so it must end with the action.
            var thread = new Thread(Enter) { IsBackground = true, Name = "network-namespace" };
#pragma warning restore RS0030
            thread.Start();
            thread.Join();
        }
        finally
        {
            LibC.Close(descriptor);
        }

        failure?.Throw();
    }

    /// <summary>Whether the calling thread is in the network namespace of another lab machine.</summary>
    public static bool IsOfAnotherMachine()
    {
        var own = ProcFs.LinkTarget("/proc/thread-self/ns/net");
        return ProcessStat.ReadAll().Any(process =>
            ProcFs.LinkTarget(ProcFs.PathOf(process.Id, "ns/net")) == own && MachineMark.IsOfAnother(process.Id));
    }
}
