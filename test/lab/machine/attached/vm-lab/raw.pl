# Sends a frame every 20 ms on an interface, from a packet socket with PACKET_QDISC_BYPASS. The argument is its index.
socket(my $socket, 17, 3, 0) or die "socket: $!";
setsockopt($socket, 263, 20, 1) or die "setsockopt: $!";
bind($socket, pack('S n i x12', 17, 0, $ARGV[0])) or die "bind: $!";
for (;;) {
  send($socket, "\xff" x 6 . "\x02\0\0\0\0\x01\x88\xb5" . "\0" x 46, 0);
  select(undef, undef, undef, 0.02);
}
