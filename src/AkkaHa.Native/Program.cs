using AkkaHa.Cli.Commands;
using AkkaHa.Operator;

if (DotNetProgram.Has(args))
    return DotNetProgram.Become(args);
try
{
    return await CommandLine.Run(args, (_, _) => throw new DotNetNeededException()).ConfigureAwait(false);
}
catch (DotNetNeededException)
{
    // Nothing was said or done yet: it begins anew there.
    return DotNetProgram.Become(args);
}
