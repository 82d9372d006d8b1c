# shellcheck shell=dash disable=SC2016
## Listens on ports until each has had a connection, or for some seconds, and prints those that it has got. It reads and sends nothing.
## Every Debian and Ubuntu has these modules of Perl.
perl -MIO::Socket::INET -MIO::Select -e '
  $| = 1;
  $SIG{ALRM} = sub { exit };
  alarm @seconds@;
  my $open = IO::Select->new(grep { $_ } map { IO::Socket::INET->new(LocalPort => $_, Listen => 5, ReuseAddr => 1) } qw(@ports@));
  print join(" ", "listening", map { $_->sockport } $open->handles), "\n";
  ## The sockets stay open to the end, as a stranger may have connected first.
  my @kept = $open->handles;
  $open->remove($open->can_read) while $open->count;
' 2>/dev/null || echo listening
