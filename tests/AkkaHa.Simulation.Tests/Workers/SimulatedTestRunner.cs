using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using AkkaHa.Simulation.Tests.Mutations;
using AkkaHa.Simulation.Workers;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace AkkaHa.Simulation.Tests.Workers;

/// <summary>Runs test methods in simulation processes, one method at a time in each.</summary>
internal sealed class SimulatedTestCaseRunner(
    IXunitTestCase testCase, string displayName, string skipReason, object[] constructorArguments, object[] testMethodArguments, IMessageBus messageBus,
    ExceptionAggregator aggregator, CancellationTokenSource stop)
    : XunitTestCaseRunner(testCase, displayName, skipReason, constructorArguments, testMethodArguments, messageBus, aggregator, stop)
{
    protected override XunitTestRunner CreateTestRunner(
        ITest test, IMessageBus messageBus, Type testClass, object[] constructorArguments, MethodInfo testMethod, object[] testMethodArguments,
        string skipReason, IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes, ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource) =>
        new Runner(test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes, aggregator, cancellationTokenSource);

    private sealed class Runner(
        ITest test, IMessageBus messageBus, Type testClass, object[] constructorArguments, MethodInfo testMethod, object[] testMethodArguments,
        string skipReason, IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes, ExceptionAggregator aggregator, CancellationTokenSource stop)
        : XunitTestRunner(test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes, aggregator, stop)
    {
        private static readonly ConcurrentBag<WorkerProcess> _idle = [];
        private static readonly ConcurrentBag<WorkerProcess> _changed = [];
        private static readonly Lazy<string> _patched = new(() => PatchedProgram.Create(Program("Simulation")));

        protected override Task<Tuple<decimal, string>> InvokeTestAsync(ExceptionAggregator aggregator)
        {
            var began = Stopwatch.GetTimestamp();
            var (processes, program) = TestClass.IsDefined(typeof(ChangesCodeAttribute))
                ? (_changed, _patched.Value)
                : (_idle, Program("Simulation"));
            var worker = processes.TryTake(out var idle)
                ? idle
                : new WorkerProcess(["dotnet", program], Worker.Tests, typeof(SimulatedTests).Assembly.Location);
            var arguments = (TestMethodArguments ?? []).Select(a => JsonSerializer.SerializeToElement(a)).ToArray();
            var outcome = worker.Do<SimulatedTest, SimulatedOutcome>(new SimulatedTest(TestClass.FullName!, TestMethod.Name, arguments));
            processes.Add(worker);
            if (outcome.Failure is { } failure)
                aggregator.Add(new XunitException(failure));
            return Task.FromResult(Tuple.Create((decimal)Stopwatch.GetElapsedTime(began).TotalSeconds, outcome.Output));
        }

        private static string Program(string name) =>
            Path.GetFullPath(typeof(SimulatedTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == name).Value!);
    }
}
