# Runs a command while an XDP program that passes every frame is attached to the interface with this index.
my $index = shift;
my ($program, $license) = (pack('CCsl CCsl', 0xb7, 0, 0, 2, 0x95, 0, 0, 0), "GPL\0");
my $load = pack('L L P P x104', 6, 2, $program, $license);
my $fd = syscall(321, 5, $load, length $load);
die "BPF_PROG_LOAD: $!" if $fd < 0;
my $link = pack('L L L L x112', $fd, $index, 37, 2);
die "BPF_LINK_CREATE: $!" if syscall(321, 28, $link, length $link) < 0;
exit(system(@ARGV) >> 8);
