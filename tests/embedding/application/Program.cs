// A web application that is also a node, with the newest patches of the libraries that it shares with AkkaHa.
using Akka.Actor;
using Akka.Hosting;
using AkkaHa.Api;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.Node;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Services.AddGrpc();
builder.Services.AddAkka("application", _ => { });
builder.Services.AddDbContext<Shop>(options => options.UseSqlite($"Data Source={args[0]}.db"));
builder.Services.AddAkkaHa(ha => ha.AddHoconFile(args[0]).AddDriver<Idle>("idle"));
builder.Services.AddHostedService<ApiService>();
var application = builder.Build();
await application.StartAsync();

using (var scope = application.Services.CreateScope())
{
    var shop = scope.ServiceProvider.GetRequiredService<Shop>();
    await shop.Database.EnsureCreatedAsync();
    shop.Orders.Add(new Order());
    await shop.SaveChangesAsync();
    var actors = application.Services.GetRequiredService<ActorSystem>();
    Console.WriteLine($"own libraries work: {await shop.Orders.CountAsync()} order, actor system {actors.Name}");
}

await application.WaitForShutdownAsync();

internal sealed class Order
{
    public int Id { get; set; }
}

internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
}

internal sealed class Idle(DriverContext context) : ServiceDriver(context)
{
    protected override Task RunAsync(ServiceInstance instance, CancellationToken stop) =>
        Task.Delay(Timeout.Infinite, stop);
}
