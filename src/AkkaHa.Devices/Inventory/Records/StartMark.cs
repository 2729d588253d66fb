namespace AkkaHa.Devices.Inventory.Records;

/// <summary>Names the run directory in each process that a start command leaves behind.</summary>
internal static class StartMark
{
    public const string Variable = "AKKAHA_RUN_DIRECTORY";

    /// <summary>The run directories of all starts on this host that have left a process.</summary>
    public static IEnumerable<string> RunDirectories() => (
        from process in HostInventory.Processes()
        let directory = process.Variable(Variable)
        where directory is not null && !process.IsOfAnotherMachine
        select directory).Distinct();
}
