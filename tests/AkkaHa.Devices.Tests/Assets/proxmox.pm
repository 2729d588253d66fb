# The part of Proxmox's Perl modules that the driver's helper calls, for proxmox.py. Each task runs its qm or pct.
package StandIn;
use strict;
use warnings;
use POSIX ();

my ($root) = $ENV{STAND_IN_ROOT};
delete $ENV{STAND_IN_ROOT};
my $environment = 'cli';

open(my $loads, '>>', "$root/perl-loads") or die;
print $loads "$$\n";
close($loads);
die "Can't locate PVE/QemuServer.pm\n" if -e "$root/perl-broken";

sub task {
    my ($tool, $verb, $parameters) = @_;
    my ($vmid, $target) = delete @$parameters{qw(vmid target)};
    die "wrong node\n" if delete $parameters->{node} ne PVE::INotify::nodename();
    die "cluster not ready - no quorum?\n" if -e "$root/../no-quorum";
    my @options = map { $parameters->{$_} eq '1' && $_ ne 'timeout' ? "--$_" : ("--$_", $parameters->{$_}) }
        sort keys %$parameters;
    open(my $log, '>', "$root/worker-$$.log") or die;
    my $pid = fork();
    return "$pid:$root/worker-$$.log" if $pid;
    POSIX::setsid();
    open(STDOUT, '>&', $log);
    open(STDERR, '>&', $log);
    $| = 1;
    print "task started by HA resource agent\n";
    $ENV{RPC_ENVIRONMENT} = $environment;
    my $status = system("$root/usr/sbin/$tool", $verb, $vmid, $target // (), @options);
    print $status ? "TASK ERROR: $verb failed\n" : "TASK OK\n";
    POSIX::_exit(0);
}

sub PVE::API2::Qemu::vm_start { task('qm', 'start', $_[1]) }
sub PVE::API2::Qemu::vm_shutdown { task('qm', 'shutdown', $_[1]) }
sub PVE::API2::Qemu::vm_stop { task('qm', 'stop', $_[1]) }
sub PVE::API2::Qemu::migrate_vm { task('qm', 'migrate', $_[1]) }
sub PVE::API2::LXC::Status::vm_start { task('pct', 'start', $_[1]) }
sub PVE::API2::LXC::Status::vm_shutdown { task('pct', 'shutdown', $_[1]) }
sub PVE::API2::LXC::Status::vm_stop { task('pct', 'stop', $_[1]) }
sub PVE::API2::LXC::migrate_vm { task('pct', 'migrate', $_[1]) }
sub PVE::INotify::inotify_init { }
sub PVE::INotify::nodename { $root =~ s{.*/}{}r }
sub PVE::RPCEnvironment::init { $environment = $_[1]; bless {}, $_[0] }
sub PVE::RPCEnvironment::init_request { }
sub PVE::RPCEnvironment::set_user { }
sub PVE::Tools::upid_decode { my ($pid, $path) = split /:/, $_[0], 2; ({ pid => $pid }, $path) }

1;
