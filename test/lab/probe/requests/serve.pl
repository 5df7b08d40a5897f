# Serves HTTP/1.1 on port 8080, and answers PING with PONG on port 7000. One process handles all connections and keeps them open.
use strict; use warnings; use IO::Select; use IO::Socket::IP;
my (%listener_port, %connection_port, %buffer);
my $selector = IO::Select->new;
for my $port (7000, 8080) {
  my $socket = IO::Socket::IP->new(LocalHost => '::', LocalPort => $port, Listen => 50, ReuseAddr => 1, V6Only => 0)
    or die "$port: $@";
  $listener_port{$socket} = $port;
  $selector->add($socket);
}
$SIG{PIPE} = 'IGNORE';
while (my @ready = $selector->can_read) {
  for my $socket (@ready) {
    if (my $port = $listener_port{$socket}) {
      my $peer = $socket->accept or next;
      ($connection_port{$peer}, $buffer{$peer}) = ($port, '');
      $selector->add($peer);
    } elsif (!sysread $socket, $buffer{$socket}, 4096, length $buffer{$socket}) {
      delete $connection_port{$socket}; delete $buffer{$socket};
      $selector->remove($socket);
      close $socket;
    } elsif ($connection_port{$socket} == 7000) {
      syswrite $socket, "PONG\r\n" while $buffer{$socket} =~ s/^PING\r?\n//;
    } else {
      while ($buffer{$socket} =~ s/^(\S+ \S+).*?\r\n\r\n//s) {
        my $request = $1;
        my ($host) = $& =~ /^Host: (\S+)/mi;
        my ($status, $body) = $request eq 'GET /health' ? ('200 OK', "pr\xc3\xaat: $host") : ('404 Not Found', 'nothing');
        syswrite $socket, "HTTP/1.1 $status\r\nContent-Length: " . length($body) . "\r\n\r\n$body";
      }
    }
  }
}
