# Leaves a mark with its host name, and answers each connection with its address.
use IO::Socket::INET;
$SIG{PIPE} = 'IGNORE';
system 'touch /marks/$(uname -n)';
my $server = IO::Socket::INET->new(LocalAddr => $ARGV[0], LocalPort => 7000, Listen => 50, ReuseAddr => 1) or die $!;
while (1) {
  my $client = $server->accept or next;
  print $client $client->sockhost, "\n";
}
