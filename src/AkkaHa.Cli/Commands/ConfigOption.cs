using System.CommandLine;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary><c>--config</c> of commands that look at this host: on a node its own file is meant.</summary>
internal static class ConfigOption
{
    public static Option<FileInfo> Create() => new("--config")
    {
        Description = "The node's configuration file.",
        DefaultValueFactory = _ => new FileInfo(NodeOption.DefaultFile),
    };
}
