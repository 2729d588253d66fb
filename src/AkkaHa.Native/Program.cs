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
    // Nothing has been printed or changed yet, so the .NET program can start over.
    return DotNetProgram.Become(args);
}
