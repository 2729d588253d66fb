namespace AkkaHa.Cli.Assess.Managers;

internal static class PresentManagers
{
    /// <summary>A cluster has the first of these that one of its hosts has.</summary>
    public static IReadOnlyList<IPresentManager> All { get; } =
        [new StockProxmox(new()), new Pacemaker(), new NoManager()];
}
