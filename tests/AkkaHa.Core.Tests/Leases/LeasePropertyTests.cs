namespace AkkaHa.Core.Tests.Leases;

[Trait("Tier", "System")]
public class LeasePropertyTests
{
    [Fact]
    public void No_boot_is_proven_dead_before_its_watchdog_fires_or_gets_a_lease_after_a_proof_or_confirmation()
    {
        var (proofs, leases, words) = (0, 0, 0);
        for (var seed = 0UL; seed < 40; seed++)
        {
            var world = new LeaseWorld(seed);
            for (var step = 0; step < 4000; step++)
                world.Step();
            proofs += world.Proofs;
            leases += world.Leases;
            words += world.Believed;
        }

        Assert.True(proofs > 100 && leases > 1000 && words > 100, $"only {proofs} proofs, {leases} leases and {words} believed words came about: the test has lost its meaning");
    }

    [Fact]
    public void The_bound_holds_across_partitions_while_voters_change()
    {
        var (proofs, leases) = (0, 0);
        for (var seed = 2000UL; seed < 2030; seed++)
        {
            var world = new LeaseWorld(seed) { Splits = true };
            for (var step = 0; step < 4000; step++)
                world.Step();
            proofs += world.Proofs;
            leases += world.Leases;
        }

        Assert.True(proofs > 50 && leases > 1000, $"only {proofs} proofs and {leases} leases came about: the test has lost its meaning");
    }

    [Fact]
    public void The_bound_holds_with_restart_leases()
    {
        var (proofs, leases, words) = (0, 0, 0);
        for (var seed = 3000UL; seed < 3060; seed++)
        {
            var world = new LeaseWorld(seed) { Restarts = true, Splits = seed % 3 == 0, Disarms = seed % 3 == 1 };
            for (var step = 0; step < 4000; step++)
                world.Step();
            proofs += world.Proofs;
            leases += world.LongLeases;
            words += world.Believed;
        }

        Assert.True(proofs > 100 && leases > 100 && words > 50, $"only {proofs} proofs, {leases} long leases and {words} believed words came about: the test has lost its meaning");
    }

    [Fact]
    public void No_boot_is_proven_dead_by_the_bound_while_it_runs_lease_free_after_a_disarming()
    {
        var (proofs, free, rearmed) = (0, 0, 0);
        for (var seed = 1000UL; seed < 1040; seed++)
        {
            var world = new LeaseWorld(seed) { Disarms = true };
            for (var step = 0; step < 4000; step++)
                world.Step();
            proofs += world.Proofs;
            free += world.LeaseFree;
            rearmed += world.Rearmed;
        }

        Assert.True(proofs > 50 && free > 200 && rearmed > 50, $"only {proofs} proofs, {free} times without a lease and {rearmed} times back: the test has lost its meaning");
    }
}
