# Prints a named.conf whose options bind the server to the service's addresses.
# Usage: perl named-config.pl CHROOT FILE DIRECTORY PID_FILE UPDATE_SOURCE ADDRESS...
# An empty DIRECTORY keeps the file's own. Included files without the options stay included, so that a reload reads them.
use strict;
use warnings;

my ($root, $file, $directory, $pid_file, $update_source, @addresses) = @ARGV;
my $include_depth_max = 16;
my $string = qr/"(?:[^"\\]|\\.)*"/s;
my $block = qr/(\{(?:$string|[^{}"]++|(?-1))*+\})/;

sub statements {
    my ($text) = @_;
    my @found;
    push @found, $1 while $text =~ /\G\s*((?:$string|$block|[^{}";]++)*+;)/gc;
    $text =~ /\G\s*\z/ or die "syntax error in $file or a file it includes; run named-checkconf\n";
    return @found;
}

# Replaces each include by the statements of its file, if one of those matches $wanted.
sub expand {
    my ($wanted, $depth, @statements) = @_;
    $depth < $include_depth_max or die "includes are nested too deeply in $file\n";
    return map {
        my @included = /^include\s*"(\/[^"]*)"/ && -f "$root$1" ? expand($wanted, $depth + 1, read_file("$1")) : ();
        (grep { /$wanted/ } @included) ? @included : $_;
    } @statements;
}

sub read_file {
    my ($path) = @_;
    open my $input, '<', "$root$path" or die "cannot read $root$path: $!\n";
    my $text = do { local $/; <$input> };
    $text =~ s{($string)|/\*.*?\*/|(?://|\#)[^\n]*}{$1 // ' '}gse;
    return statements($text);
}

my @all = expand(qr/^options\b/, 0, read_file($file));
my @options = map { /^options\s*\{(.*)\}/s ? statements("$1") : () } @all;
@options = expand(qr/^(directory|pid-file|listen-on|\w+-source)\b/, 0, @options);

sub set_option {
    my ($name, @values) = @_;
    @options = ((map { "$name $_;" } @values), grep { !/^\Q$name\E(?![\w-])/ } @options);
}

for my $suffix (@addresses ? ('', '-v6') : ()) {
    my @own = grep { $suffix ? /:/ : !/:/ } @addresses;
    my $list = join '; ', @own ? @own : 'none';
    my @ports = map { /^listen-on$suffix(?![\w-])\s*([^{]*)/ } @options;
    set_option("listen-on$suffix", map { "$_\{ $list; }" } @ports ? @ports : '');
    next unless $update_source && @own;
    set_option("$_-source$suffix", $own[0]) for qw(notify transfer query);
}
set_option('pid-file', qq("$pid_file"));
set_option('directory', qq("$directory")) if $directory ne '';

my $options = join "\n", 'options {', @options, '};';
unshift @all, $options unless grep { /^options\b/ } @all;
print map { (/^options\b/ ? $options : $_) . "\n" } @all;
close STDOUT or die "cannot write the configuration: $!\n";
