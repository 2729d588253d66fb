# Calls Proxmox's API in the RPC environment 'ha', where it acts on an HA guest instead of queueing a request.
#
#   serve FD      Loads the modules once, and forks for each connection to the listening socket FD. The child sends
#                 its process id, reads a request, and sends the task's log. Ends when idle, or with its input.
#   KIND VERB VMID [NAME=VALUE]...
#                 Carries out this one request.
#   check CALL... Prints what Proxmox would not accept of each call, given as 'KIND VERB [NAME]...'. Changes nothing.
#
# The last line of the output begins with TASK OK, TASK WARNINGS or TASK ERROR.
use strict;
use warnings;
use POSIX ();

my ($IDLE_SECONDS, $POLL_SECONDS) = (120, 0.05);
# An upgrade of Proxmox must take effect on a busy node too.
my $LIFE_SECONDS = 900;

my %methods = (
    vm => {
        start => ['PVE::API2::Qemu', 'vm_start'],
        shutdown => ['PVE::API2::Qemu', 'vm_shutdown'],
        stop => ['PVE::API2::Qemu', 'vm_stop'],
        migrate => ['PVE::API2::Qemu', 'migrate_vm'],
    },
    ct => {
        start => ['PVE::API2::LXC::Status', 'vm_start'],
        shutdown => ['PVE::API2::LXC::Status', 'vm_shutdown'],
        stop => ['PVE::API2::LXC::Status', 'vm_stop'],
        migrate => ['PVE::API2::LXC', 'migrate_vm'],
    },
);
my %load_errors;

sub load {
    my ($kind) = @_;
    my @modules = (qw(PVE::INotify PVE::RPCEnvironment PVE::Tools), map { $_->[0] } values %{ $methods{$kind} });
    eval { require($_ =~ s{::}{/}gr . '.pm') for sort @modules; 1 } or $load_errors{$kind} = $@;
}

sub begin_task {
    my ($kind, $verb, $vmid, @options) = @_;
    die $load_errors{$kind} if $load_errors{$kind};
    my ($module, $method) = @{ $methods{$kind}{$verb} };
    PVE::INotify::inotify_init();
    my $environment = PVE::RPCEnvironment->init('ha');
    $environment->init_request();
    $environment->set_user('root@pam');
    my %parameters = (node => PVE::INotify::nodename(), vmid => $vmid, map { split /=/, $_, 2 } @options);
    return scalar $module->$method(\%parameters);
}

# The worker has a session of its own, and reports only to its log. Returns the log's last line.
sub follow_task {
    my ($task, $path) = PVE::Tools::upid_decode($_[0]);
    open(my $log, '<', $path) or die "cannot read $path: $!\n";
    my ($runs, $tail) = (1, '');
    while ($runs) {
        select(undef, undef, undef, $POLL_SECONDS);
        # Proxmox's handler of SIGCHLD usually reaps it first.
        $runs = waitpid($task->{pid}, POSIX::WNOHANG()) == 0;
        while (sysread($log, my $text, 65536)) {
            print $text;
            $tail = substr($tail . $text, -65536);
        }
    }
    return (split /\n/, $tail)[-1] // '';
}

sub run {
    my @request = @_;
    $| = 1;
    my $last = eval { follow_task(begin_task(@request)) };
    if (!defined $last || $last !~ /^TASK /) {
        $last = 'TASK ERROR: ' . ("$@" || 'the task was killed') =~ s/\s+/ /gr =~ s/ $//r;
        print "\n$last\n";
    }
    POSIX::_exit($last =~ /^TASK ERROR/ ? 1 : 0);
}

sub answer {
    my ($connection) = @_;
    POSIX::setsid();
    $SIG{CHLD} = 'DEFAULT';
    syswrite($connection, "$$\n");
    my $request = readline($connection) // '';
    POSIX::_exit(0) if !chomp $request;
    open(STDIN, '<', '/dev/null');
    open(STDOUT, '>&', $connection);
    open(STDERR, '>&', $connection);
    close($connection);
    run(split /\t/, $request);
}

sub serve {
    my ($descriptor) = @_;
    open(my $listener, '+<&=', $descriptor) or die "no socket: $!\n";
    load($_) for qw(vm ct);
    $SIG{CHLD} = 'IGNORE';
    my $awaited = '';
    vec($awaited, $_, 1) = 1 for fileno(STDIN), $descriptor;
    while (time - $^T < $LIFE_SECONDS) {
        my $count = select(my $ready = $awaited, undef, undef, $IDLE_SECONDS);
        next if $count < 0;
        last if !vec($ready, $descriptor, 1);
        accept(my $connection, $listener) or next;
        if (!(fork() // die "cannot fork: $!\n")) {
            close($listener);
            answer($connection);
        }
        # The next helper tries again: Proxmox may have been in the middle of an upgrade.
        last if %load_errors;
    }
}

sub check_call {
    my ($kind, $verb, @names) = split ' ', $_[0];
    die $load_errors{$kind} if $load_errors{$kind};
    my ($module, $method) = @{ $methods{$kind}{$verb} };
    my $accepted = $module->map_method_by_name($method)->{parameters}{properties};
    my %given = map { $_ => 1 } qw(node vmid), @names;
    $accepted->{$_} or die "${module}::$method has no parameter '$_'\n" for sort keys %given;
    $given{$_} or $accepted->{$_}{optional} or die "${module}::$method needs the parameter '$_'\n" for keys %$accepted;
}

sub check {
    load($_) for qw(vm ct);
    eval { check_call($_); 1 } or print $@ =~ s/\n.*//sr, "\n" for @_;
    PVE::Tools->can('upid_decode') or print "PVE::Tools has no upid_decode\n";
    PVE::RPCEnvironment->can($_) or print "PVE::RPCEnvironment has no $_\n" for qw(init init_request set_user);
}

$0 = 'akkaha-proxmox-helper';
$ENV{PATH} = '/usr/sbin:/usr/bin:/sbin:/bin';
# A task goes on when the daemon restarts, or SSH disconnects.
$SIG{PIPE} = 'IGNORE';
if ($ARGV[0] eq 'serve') {
    serve($ARGV[1]);
    POSIX::_exit(0);
}
if ($ARGV[0] eq 'check') {
    check(@ARGV[1 .. $#ARGV]);
    exit(0);
}
load($ARGV[0]);
run(@ARGV);
