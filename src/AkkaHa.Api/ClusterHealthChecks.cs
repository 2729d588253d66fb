using AkkaHa.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AkkaHa.Api;

/// <summary>Reports the cluster's status to the health checks of a host.</summary>
public static class ClusterHealthChecks
{
    /// <summary>
    /// Adds a check that uses the host's <see cref="IAkkaHaClient"/>. It is unhealthy without quorum or a CRM, and
    /// degraded while the status lists problems.
    /// </summary>
    public static IHealthChecksBuilder AddAkkaHa(this IHealthChecksBuilder checks, string name = "akkaha") =>
        checks.AddCheck<ClusterCheck>(name);

    private sealed class ClusterCheck(IAkkaHaClient cluster) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken) =>
            await cluster.GetStatusAsync(cancellationToken).ConfigureAwait(false) switch
            {
                { Quorate: false } => HealthCheckResult.Unhealthy("This node has no quorum."),
                { Stale: true } => HealthCheckResult.Unhealthy("No cluster resource manager answers this node."),
                { Problems: { Count: > 0 } problems } => HealthCheckResult.Degraded(string.Join("; ", problems)),
                { Health: "warning" or "critical", Findings: var findings } =>
                    HealthCheckResult.Degraded(string.Join("; ", findings.Select(problem => problem.Text))),
                _ => HealthCheckResult.Healthy(),
            };
    }
}
