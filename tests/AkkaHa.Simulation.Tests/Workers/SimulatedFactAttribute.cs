using Xunit.Abstractions;
using Xunit.Sdk;

namespace AkkaHa.Simulation.Tests.Workers;

/// <summary>A fact that runs in a simulation process, because a simulation takes over the thread pool.</summary>
[XunitTestCaseDiscoverer("AkkaHa.Simulation.Tests.Workers.SimulatedFactDiscoverer", "AkkaHa.Simulation.Tests")]
[AttributeUsage(AttributeTargets.Method)]
public sealed class SimulatedFactAttribute : FactAttribute;

/// <summary>A theory that runs in a simulation process.</summary>
[XunitTestCaseDiscoverer("AkkaHa.Simulation.Tests.Workers.SimulatedTheoryDiscoverer", "AkkaHa.Simulation.Tests")]
[AttributeUsage(AttributeTargets.Method)]
public sealed class SimulatedTheoryAttribute : TheoryAttribute;

/// <summary>The tests of this class make mistakes, so they run in a patched copy of the simulation.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class ChangesCodeAttribute : Attribute;

public sealed class SimulatedFactDiscoverer(IMessageSink diagnostics) : FactDiscoverer(diagnostics)
{
    protected override IXunitTestCase CreateTestCase(ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        new SimulatedTestCase(DiagnosticMessageSink, discoveryOptions.MethodDisplayOrDefault(), discoveryOptions.MethodDisplayOptionsOrDefault(), testMethod);
}

public sealed class SimulatedTheoryDiscoverer(IMessageSink diagnostics) : TheoryDiscoverer(diagnostics)
{
    protected override IEnumerable<IXunitTestCase> CreateTestCasesForDataRow(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo theoryAttribute, object[] dataRow) =>
        [new SimulatedTestCase(DiagnosticMessageSink, discoveryOptions.MethodDisplayOrDefault(), discoveryOptions.MethodDisplayOptionsOrDefault(), testMethod, dataRow)];
}

public sealed class SimulatedTestCase : XunitTestCase
{
    [Obsolete("Called by the de-serializer", error: true)]
    public SimulatedTestCase()
    {
    }

    public SimulatedTestCase(
        IMessageSink diagnostics, TestMethodDisplay display, TestMethodDisplayOptions options, ITestMethod method, object[]? arguments = null)
        : base(diagnostics, display, options, method, arguments)
    {
    }

    public override Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink, IMessageBus messageBus, object[] constructorArguments, ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource) =>
        new SimulatedTestCaseRunner(this, DisplayName, SkipReason, constructorArguments, TestMethodArguments, messageBus, aggregator, cancellationTokenSource).RunAsync();
}
