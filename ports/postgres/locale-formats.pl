# locale-formats.pl DEFINITIONS INITDB_C OUTPUT
#
# Writes a file of KEY=VALUE lines for each of glibc's locale definitions. It has the formats that
# src/locale_formats.cc reads, and the settings that initdb derives from the locale, for defaults.ts.
use strict;
use warnings;
use autodie;

my ($definitions, $initdb, $output) = @ARGV;

sub contents_of {
  open my $file, '<:encoding(UTF-8)', shift;
  local $/;
  return scalar <$file>;
}

# A few definitions are under the GPL or the LGPL, which the packages must not inherit.
sub is_public_domain {
  my $text = contents_of("$definitions/" . shift);
  return $text =~ /does not claim any copyright/ && $text !~ /General Public/;
}

# The keywords of a category, each with its list of operands; see locale(5).
sub category_of {
  my ($locale, $category) = @_;
  my ($text) = contents_of("$definitions/$locale") =~ /^$category\b(.*?)^END $category/ms
    or die "$locale has no $category";
  my (%operands, $keyword);
  while ($text =~ m{%[^\n]*|"((?:/.|[^"/])*)"|(-?\d+)|(\w+)}gs) {
    my ($operand, $word) = ($1 // $2, $3);
    $keyword = $word // $keyword;
    next unless defined $operand;
    $operand =~ s{/\n|/(.)|<U(\w+)>}{defined $2 ? chr hex $2 : $1 // ''}ge;
    push @{ $operands{$keyword} }, $operand;
  }
  return $operands{copy} ? category_of($operands{copy}[0], $category) : %operands;
}

# initdb looks for the digits of all three fields, so a month's name or an era gives its default.
sub date_order_of {
  my $fields = lc join '', shift =~ s/%F/%Y%m%d/r =~ /%-?([demyY])/g;
  $fields =~ tr/e/d/;
  return $fields eq 'ymd' ? 'ymd' : length $fields == 3 && $fields =~ /d.*m/ ? 'dmy' : 'mdy';
}

my ($table) = contents_of($initdb) =~ /tsearch_config_languages\[\] =(.*?)\};/s
  or die "$initdb has no table of languages";
my %text_search = reverse $table =~ /\{"(\w+)", "(\w+)"\}/g;

mkdir $output;
opendir(my $directory, $definitions);
for my $locale (grep { /^[a-z]+_[A-Z]{2}$/ } readdir $directory) {
  next unless is_public_domain($locale);
  my %numbers = map { category_of($locale, $_) } qw(LC_MONETARY LC_NUMERIC);
  my %time = category_of($locale, 'LC_TIME');
  my %values = map { $_ => $numbers{$_}[0] } keys %numbers;
  for my $key (qw(grouping mon_grouping)) {
    $values{$key} = pack 'C*', grep { $_ > 0 } @{ $numbers{$key} };
  }
  for my $key (qw(abday day abmon mon)) {
    $values{"$key$_"} = $time{$key}[$_] for keys @{ $time{$key} };
  }
  $values{date_order} = date_order_of($time{d_fmt}[0]);
  $values{text_search} = $text_search{ $locale =~ s/_.*//r } // 'simple';
  open my $file, '>:encoding(UTF-8)', "$output/$locale";
  print {$file} "$_=$values{$_}\n" for sort keys %values;
  close $file;
}
