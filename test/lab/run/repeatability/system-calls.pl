# Repeats the two system calls that are usually answered without the kernel, and prints one result per line.
use strict;
use warnings;

my ($SIGPROCMASK, $EPOLL_CTL, $EPOLL_PWAIT, $EPOLL_CREATE1) = (14, 233, 281, 291);
my ($BLOCK, $UNBLOCK, $SET_MASK) = (0, 1, 2);
my ($KILL, $USR1, $USR2) = map { 1 << ($_ - 1) } (9, 10, 12);
my ($set, $old, $events) = ("\0" x 8, "\0" x 8, "\0" x 12);

# Returns the previous mask. The buffers keep their addresses, as those of a daemon do.
sub mask {
  my ($how, $signals) = @_;
  substr($set, 0, 8, pack('Q', $signals));
  syscall($SIGPROCMASK, $how, $set, $old, 8) == 0 or die $!;
  return unpack('Q', $old);
}

mask($SET_MASK, 0) for 1 .. 2;
my @masks = (mask($BLOCK, $USR1), mask($BLOCK, $USR2 | $KILL), mask($UNBLOCK, $USR1), mask($BLOCK, $USR1));
printf "masks %x %x %x %x\n", @masks;
open(my $status, '<', '/proc/self/status') or die $!;
print map { /^SigBlk:\s+0*(\w+)/ ? "kernel $1\n" : () } <$status>;

my $delivered = 0;
$SIG{USR1} = sub { $delivered++ };
mask($SET_MASK, $USR1) for 1 .. 2;
kill 'USR1', $$;
my $while_blocked = $delivered;
mask($UNBLOCK, $USR1);
print "delivered $while_blocked $delivered\n";

print 'errors', map({ syscall($SIGPROCMASK, $_->[0], $_->[1], 0, $_->[2]) < 0 ? ' ' . ($! + 0) : ' none' }
  [$BLOCK, 8, 8], [3, $set, 8], [$BLOCK, $set, 4]), "\n";

pipe(my $reader, my $writer) or die $!;
my $epoll = syscall($EPOLL_CREATE1, 0);
my $readable = pack('LQ', 1, 0);
syscall($EPOLL_CTL, $epoll, 1, fileno($reader), $readable) == 0 or die $!;
# The kernel answers the first call itself, and prepares the answer to the next one.
sub poll { my $parent = getppid(); return syscall($EPOLL_PWAIT, $epoll, $events, 1, 0, 0, 8) }
my @counts = (poll(), poll());
for my $invalid ([-4096, 1], [$events, 2**30]) {
  poll() for 1 .. 2;
  my $parent = getppid();
  push @counts, syscall($EPOLL_PWAIT, $epoll, $invalid->[0], $invalid->[1], 0, 0, 8) < 0 ? 'error' . ($! + 0) : 'none';
}
syswrite($writer, 'x');
push @counts, poll(), poll();
sysread($reader, my $byte, 1);
push @counts, poll(), poll();
close($writer);
push @counts, poll();
print "ready @counts\n";

# The loop ends only if lab time passes.
my $child = fork() // die $!;
if ($child == 0) { mask($BLOCK, $USR1) while 1 }
select(undef, undef, undef, 0.005);
kill 'KILL', $child;
waitpid($child, 0);
print "loop $?\n";
