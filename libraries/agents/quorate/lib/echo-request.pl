# usage: perl echo-request.pl INTERFACE ADDRESS
# Exits with 0 if the IPv4 address answers an ICMP echo request in time. Many systems have no ping.
use strict;
use Socket;

my ($interface, $address) = @ARGV;
my ($ICMP, $BIND_TO_DEVICE, $WAIT_SECONDS, $PACKETS_MAX) = (1, 25, 0.3, 100);

socket(my $socket, PF_INET, SOCK_RAW, $ICMP) or die "cannot open a raw socket: $!\n";
setsockopt($socket, SOL_SOCKET, $BIND_TO_DEVICE, $interface) && connect($socket, pack_sockaddr_in(0, inet_aton($address)))
  && send($socket, pack('CCnnn', 8, 0, 0xf7ff, 0, 0), 0) or die "cannot send to $address: $!\n";

my $left = $WAIT_SECONDS;
for (1 .. $PACKETS_MAX) {
  vec(my $readable, fileno $socket, 1) = 1;
  (my $found, $left) = select($readable, undef, undef, $left);
  last unless $found > 0 && defined recv($socket, my $packet, 1500, 0);
  exit 0 if substr($packet, (ord($packet) & 15) * 4, 1) eq "\0";
}
exit 1;
