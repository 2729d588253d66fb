using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace AkkaHa.TestSupport.Requirements;

/// <summary>Applies <see cref="RequiresAttribute"/>. xUnit 2 has no conditional skip for whole classes.</summary>
internal sealed class SkippingFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
        new Discoverer(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Discoverer(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink sink)
        : XunitTestFrameworkDiscoverer(assembly, sources, sink)
    {
        protected override bool FindTestsForMethod(
            ITestMethod test, bool includeSource, IMessageBus bus, ITestFrameworkDiscoveryOptions options)
        {
            var isTest = test.Method.GetCustomAttributes(typeof(FactAttribute)).Any();
            if (!isTest || Missing(test) is not [_, ..] missing)
                return base.FindTestsForMethod(test, includeSource, bus, options);

            var skipped = new XunitSkippedDataRowTestCase(
                DiagnosticMessageSink, options.MethodDisplayOrDefault(), options.MethodDisplayOptionsOrDefault(),
                test, $"needs {string.Join(", ", missing)}");
            return ReportDiscoveredTestCase(skipped, includeSource, bus);
        }

        private static string[] Missing(ITestMethod test)
        {
            MemberInfo[] scopes = [test.TestClass.Class.ToRuntimeType(), test.Method.ToRuntimeMethod()];
            return [.. scopes.SelectMany(s => s.GetCustomAttributes<RequiresAttribute>()).SelectMany(r => r.Missing)];
        }
    }
}
