using AkkaHa.Benchmarks;

if (args is ["--guest-host"])
    return await GuestHost.Run(new(Environment.MachineName));
if (args is not ["--list"])
    return await Measurement.Run(args);
foreach (var figure in Figures.All)
    Console.WriteLine(figure.Name);
return 0;
