# Filters a server.xml: repeats each connector for every address, and disables the shutdown port, which instances cannot share.
# Usage: perl tomcat-config.pl ADDRESS... <server.xml
use strict;
use warnings;

my $value = qr/"[^"]*"|'[^']*'/;
my $attribute = qr/\s+[\w.:-]+\s*=\s*$value/;

sub bound {
    my ($attributes, $rest) = @_;
    $attributes =~ s/\s+address\s*=\s*$value//;
    return join "\n", map { qq(<Connector address="$_"$attributes$rest) } @ARGV;
}

my $text = do { local $/; <STDIN> };
$text =~ s/<!--.*?-->//gs;
$text =~ s{<Server\b($attribute*)}{'<Server port="-1"' . ($1 =~ s/\s+port\s*=\s*$value//r)}e;
$text =~ s{<Connector($attribute*)\s*(/>|>.*?</Connector\s*>)}{bound("$1", "$2")}gse if @ARGV;
print $text;
close STDOUT or die "cannot write the configuration: $!\n";
