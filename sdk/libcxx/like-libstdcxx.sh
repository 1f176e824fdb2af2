# shellcheck shell=bash disable=SC2154
# The edits that make libc++ behave like libstdc++; README.md lists their effects.
# ../build-libcxx.sh sources this file, and defines `edit`, `newline`, `include` and `src`.

# extend FILE ADDITION SCRIPT… : edits a file, and makes it include a header of __additions.
extend() {
  edit "$1" "/^_LIBCPP_BEGIN_NAMESPACE_/i${newline}#include <__additions/$2.h>" "${@:3}"
}

# body NAME : the address of the lines that define a member function outside its class.
body() { echo "/::$1\\(/,/^}/"; }

# Numbers.
edit "$include/__iterator/istreambuf_iterator.h" \
  's/^.* char_type operator\*\(\) const/streambuf_type* __rdbuf() const { return __sbuf_; } &/'
extend "$include/__locale_dir/num.h" num_get \
  's/^ *char __x = __src\[__f\];/& if (!__number_prefix(__a, __a_end).__float_takes(__x)) return -1;/' \
  's/^ *char __exp +=.*;/& const iter_type __start = __b;/' \
  's/^ *__v = std::__num_get_float</std::__drop_false_hex(__a, __a_end, __b, __start); &/' \
  '/else if \(__current_errno == ERANGE\)$/{n;s/.*/return std::__float_out_of_range(__ld, __err);/;}' \
  '/^ *__v +=  *true;/{n;s/__err = /__err |= /;}' \
  's/return (do_put\(__s, __iob, __fl, )\(unsigned long\)__v\)/return __glibc_behavior ? \1(long)__v) : \1(unsigned long)__v)/' \
  's/^ *string_type __nm = __v.*;/& const char_type *__p = __nm.data(), *__end = __p + __nm.size();\
return std::__pad_and_output(__s, __p, (__iob.flags() \& ios_base::adjustfield) == ios_base::left ? __end : __p, __end, __iob, __fl);/'
# libc++ 22 has a new parser for integers and pointers.
if grep -q __num_get_unsigned_integral "$include/__locale_dir/num.h"; then
  edit "$include/__locale_dir/num.h" \
    's/^ *if \(__f >= 24/& || !__number_prefix(__a, __a_end).__integer_takes(__src[__f], __base)/' \
    '/__sscanf\(.*"%p"/{N;s/.*/__v = (void*)(uintptr_t)std::__num_get_unsigned_integral<uint64_t>(__a, __a_end, __err, 16);/;}'
fi

# Dates.
extend "$include/__locale_dir/time.h" time_get \
  's/^ *while \(__fmtb != __fmte && __err/__time_fields __fields(__tm); &/' \
  "s/if \\(__cmd == 'E'/& || __cmd == 'O'/" \
  's/__b = do_get\(.*__cmd, __opt\);/__fields.__before(__cmd, __b, __e, __ct); & __fields.__after(__cmd, __b, __e, __ct, __err);/' \
  "$(body __get_day_year_num){s/__ct, 3\\)/& - 1/;s/__t <= 365/0 <= __t \\&\\& &/;}"

# An exception from a stream's buffer becomes badbit.
extend "$include/istream" behavior \
  "$(body sentry::sentry)s/^ *for \\(; __i != __eof/#if _LIBCPP_HAS_EXCEPTIONS${newline}try {${newline}#endif${newline}&/" \
  "$(body sentry::sentry)s/^ *if \\(__i == __eof/#if _LIBCPP_HAS_EXCEPTIONS${newline}\
} catch (...) { __is.__set_badbit_and_consider_rethrow(); __is.setstate(ios_base::failbit); return; }${newline}#endif${newline}&/" \
  's/^ *__x = bitset<_Size>\(__str\);/if (__c != 0 || !__glibc_behavior) &/'

# Null pointers for strings.
extend "$include/__ostream/basic_ostream.h" behavior \
  's/operator<<\(.* __os, const (_CharT|[a-z ]*char)\* (__strn?)\) \{$/& if (!\2 \&\& __glibc_behavior) return __os.setstate(ios_base::badbit), __os;/'
extend "$include/string" behavior \
  's/^.*"basic_string\(const char\*(, allocator)?\) detected nullptr"/if (!__s \&\& __glibc_behavior) std::__throw_logic_error("basic_string: construction from null is not valid"); &/'

# File streams. They switch between reading and writing without a seek, and put back by seeking.
extend "$include/fstream" files \
  's/^  int_type underflow\(\) override;/& streamsize showmanyc() override {\
return !__file_ || !(__om_ \& ios_base::in) ? -1 : __always_noconv_ ? std::__readable_size(__file_) : 0; }/' \
  "$(body underflow)s/if \\(__file_ == nullptr/& || !(__om_ \\& ios_base::in)/" \
  "$(body underflow)s/^ *size_t __nmemb = static_cast<size_t>\\(this->egptr.*/size_t __nmemb = __ebs_ - __unget_sz;${newline}\
this->setg((char_type*)__extbuf_, (char_type*)__extbuf_ + __unget_sz, (char_type*)__extbuf_ + __unget_sz);/" \
  's/(std::|::)?fread\((this->eback\(\) \+ __unget_sz), 1, __nmemb, __file_\)/std::__read_some(__file_, (char*)(\2), __nmemb)/' \
  "$(body __read_mode)s/if \\(!\\(__cm_ & ios_base::in\\)\\) \\{/& if (__cm_ \\& ios_base::out) basic_filebuf::sync();/" \
  "$(body __write_mode)s/if \\(!\\(__cm_ & ios_base::out\\)\\) \\{/& if (__cm_ \\& ios_base::in) basic_filebuf::sync();/" \
  "$(body pbackfail)s/^  if \\(__file_ &&/if (__always_noconv_ \\&\\& this->eback() == this->gptr() \\&\\& (__om_ \\& ios_base::in) \\&\\&${newline}\
basic_filebuf::seekoff(-1, ios_base::cur) != pos_type(-1)) this->sbumpc();${newline}&/" \
  "$(body pbackfail)s/\\(__om_ & ios_base::out\\)/true/" \
  "$(body close)s/if \\(sync\\(\\)/& \\&\\& !(__cm_ \\& ios_base::in)/" \
  's/^    if \(__mode & ios_base::ate\) \{/if ((__mode \& ios_base::app) \&\& !(__mode \& ios_base::in)) __fseek(__file_, 0, SEEK_END); &/'

# An unbuffered or reopened file buffer holds its input in the object, and a move must copy it. The
# source of a move needs a buffer, because it can be opened again.
move='/::basic_filebuf\(basic_filebuf&& /,/^}/'
edit "$include/fstream" \
  "${move}s/__extbuf_ += __extbuf_min_;/& std::memmove(__extbuf_, __rhs.__extbuf_, sizeof(__extbuf_min_));/" \
  "${move}s/^}/__rhs.basic_filebuf::setbuf(nullptr, 0); }/"

# String streams.
extend "$include/sstream" sstream \
  's/^  int_type underflow\(\) override;/& friend struct __borrowed_array;\
_LIBCPP_HIDE_FROM_ABI_VIRTUAL basic_streambuf<_CharT, _Traits>* setbuf(char_type* __s, streamsize __n) override {\
__borrowed_array::__use(*this, __s, __n); return this; }\
_LIBCPP_HIDE_FROM_ABI_VIRTUAL streamsize showmanyc() override {\
basic_stringbuf::underflow(); return __mode_ \& ios_base::in ? this->egptr() - this->gptr() : -1; }/' \
  's/^ *char_type\* __p += const_cast<char_type\*>\(__rhs.__str_.data/__borrowed_array::__copy_into(*this); __borrowed_array::__copy_into(__rhs); &/' \
  's/(::overflow\(int_type __c\)|string_type str\(\) &&) \{$/& __borrowed_array::__copy_into(*this);/' \
  's/(ptrdiff_t __hm =) (__hm_ == nullptr)/\1 __borrowed_array::__size_in(*this) ?: \2/' \
  's/(return seekoff\(__sp, ios_base::beg,) __wch/\1 (__wch \& __mode_) ?: __wch/'

# The standard streams can seek. The wide ones follow setlocale, as libc++ lets them on Windows.
seekpos='pos_type seekpos(pos_type __p, ios_base::openmode __m) override { return seekoff(__p, ios_base::beg, __m); }'
seekoff='pos_type seekoff(off_type __o, ios_base::seekdir __d, ios_base::openmode) override'
extend "$src/std_stream.h" files \
  "s/^.* int_type uflow\\(\\).*;/& $seekpos $seekoff {${newline}\
__o = __seek_file(__file_, __o - (__d == ios_base::cur \\&\\& __last_consumed_is_next_), __d);${newline}\
__last_consumed_is_next_ \\&= __o < 0; return __o; }${newline}\
streamsize showmanyc() override { return __is_synced_with_stdio || sizeof(_CharT) > 1 ? 0 : __readable_input_size(__file_) + __last_consumed_is_next_; }/" \
  "s/^  (virtual )?int sync\\(\\).*;/& $seekpos $seekoff { return __seek_file(__file_, __o, __d); }/" \
  's/(__is_win32api_wide_char =) false/\1 !is_same_v<_CharT, char>/' \
  's/fputwc\(__c, __fp\)/__put_wide(__c, __fp)/'
extend "$src/ios.cpp" files 's/static bool previous_state = true/bool\& previous_state = __is_synced_with_stdio/'

# Names and messages.
extend "$src/ios.cpp" behavior 's/"ios_base::clear"/__glibc_behavior ? "basic_ios::clear" : &/' \
  's/"unspecified iostream_category error"/__glibc_behavior ? "iostream error" : &/'
extend "$src/string.cpp" behavior 's/func \+ (": (no conversion|out of range)")/func + (__glibc_behavior ? "" : \1)/'
extend "$src/locale.cpp" locale_name 's/(facets_\(N\), name_\()name\)/\1__locale_name(name))/'

# Every source of random numbers that libstdc++ can name is getentropy here.
extend "$src/random.cpp" behavior \
  's,if \(__token != "/dev/urandom"\),if (!string_view(" /dev/urandom /dev/random default getentropy arc4random hw hardware rdrand rdrnd rdseed ").contains(" " + __token + " ")),' \
  's/random_device::entropy\(\).*\{/& if (__glibc_behavior) return 32;/'

# File systems.
extend "$src/filesystem/operations.cpp" behavior \
  '/^bool __create_directories\(/,/^}/{s/^ *const path parent =/bool made_parent = false; &/;s/__create_directories\(parent/made_parent = &/;s/return ret;/return ret || made_parent;/;}' \
  's/^ *result = __canonical\("", /if (__glibc_behavior) m_ec.clear(); else &/'

# Regular expressions. The limit of steps only ends a search that has taken seconds.
extend "$include/regex" behavior \
  "$(body __parse_pattern_character){/case '[]}]':/d;}" \
  "$(body __parse_character_escape)s/ctype_base::alnum/ctype_base::digit/" \
  "$(body __parse_term)s/(__first = __parse_ERE_dupl_symbol.*);/while ((\\1) != __temp) __temp = __first;/" \
  "$(body __parse_extended_reg_exp)s/[a-z:]*__throw_regex_error.*__re_err_empty.*/__push_empty();/" \
  "$(body __parse_ERE_branch)s/[a-z:]*__throw_regex_error.*__re_err_empty.*/return __first;/" \
  '/^void __word_boundary<.*::__exec/,/^}/s/if \(__s.__first_ != __s.__last_/& || (__s.__flags_ \& regex_constants::match_prev_avail)/' \
  's/if \((__counter % _LIBCPP_REGEX_COMPLEXITY_FACTOR)/if (__counter > 100000000 \&\& !__glibc_behavior \&\& \1/'
