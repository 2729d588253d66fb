# Shows what Proxmox's own HA code would write and lock. The caller has made /etc/pve read-only.
#
#   NODE SID COMMAND...   For each command of ha-manager, prints one line: the lock's domain, the file and its new
#                         text, separated by tabs, or else the error. Then prints the locks of the CRM and the LRM.
use strict;
use warnings;
no warnings qw(once redefine);
use POSIX ();
use PVE::CLI::ha_manager;
use PVE::HA::Env::PVE2;

my ($node, $sid, @commands) = @ARGV;
my $FINISHED = 77;
my $domain = '';
open(my $results, '>&', \*STDOUT) or die "no output: $!\n";
$results->autoflush(1);

my $read_file = \&PVE::HA::Config::cfs_read_file;
my %files = (
    'ha/crm_commands' => sub { '' },
    'ha/resources.cfg' => sub { PVE::HA::Resources->parse_config('resources.cfg', $sid =~ s/:/: /r . "\n") },
    'ha/manager_status' => sub { { node_status => { $node => 'online' } } },
);
*PVE::HA::Config::cfs_read_file = sub { ($files{ $_[0] } // $read_file)->(@_) };
*PVE::Cluster::cfs_lock_domain = sub { $domain = $_[0]; $_[2]->() };
*PVE::HA::Config::cfs_write_file = sub { finish($domain, $_[0], $_[1]) };

sub finish {
    print $results join("\t", map { s/\s+/ /gr =~ s/ $//r } @_), "\n";
    POSIX::_exit($FINISHED);
}

for my $command (@commands) {
    my $child = fork() // die "cannot fork: $!\n";
    if ($child) {
        waitpid($child, 0);
        print $results "it queues nothing\n" if $? >> 8 != $FINISHED;
        next;
    }
    @ARGV = split ' ', $command;
    open(STDOUT, '>', '/dev/null');
    eval { PVE::CLI::ha_manager->run_cli_handler() };
    finish($@ || 'it queues nothing');
}

sub Locks::get_pve_lock { print $results "$_[1]\n" }
PVE::HA::Env::PVE2::get_ha_manager_lock(bless {}, 'Locks');
PVE::HA::Env::PVE2::get_ha_agent_lock(bless({}, 'Locks'), $node);
