// The part of time_get's additions that is the same for all characters and iterators.
#include <cstring>
#include <ctime>
#include <locale>

_LIBCPP_BEGIN_NAMESPACE_STD
namespace {

// No conversion stores this value.
constexpr int kUnread = -10000;

bool IsOneOf(char conversion, const char* conversions) {
  return conversion != '\0' && strchr(conversions, conversion) != nullptr;
}

int DaysBeforeMonth(const tm& time, int month) {
  const int year = time.tm_year % 400 + 1900;
  const bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
  return (367 * month + 5) / 12 - (month < 2 ? 0 : 2 - is_leap);
}

int Weekday(const tm& time, int year_day) {
  // The calendar repeats after 400 years, and year 1 began on a Monday.
  const int years = time.tm_year % 400 + 1899;
  return (1 + years + years / 4 - years / 100 + years / 400 + year_day % 7) % 7;
}

}  // namespace

__time_fields::__time_fields(tm* time) : __tm_(time) {}

__time_fields::~__time_fields() {
  if (__hour12_ >= 0 && (__half_day_ >= 0 || __glibc_behavior)) {
    __tm_->tm_hour = __hour12_ % 12 + (__half_day_ > 0 ? 12 : 0);
  }
  if (__century_ >= 0 && !__has_full_year_) {
    __tm_->tm_year = (__century_ - 19) * 100 + (__has_short_year_ ? __tm_->tm_year % 100 : 0);
  }
  if (__has_date_) __complete_date();
}

void __time_fields::__complete_date() {
  tm& time = *__tm_;
  if (__year_day_ < 0 && __week_ >= 0 && __weekday_ >= 0) {
    const int first_week = (7 + __first_weekday_ - Weekday(time, 0)) % 7;
    __year_day_ = first_week + (__week_ - 1) * 7 + (7 + __weekday_ - __first_weekday_) % 7;
  }
  if (__year_day_ >= 0) {
    int month = 11;
    while (DaysBeforeMonth(time, month) > __year_day_) --month;
    if (!__has_month_) time.tm_mon = month;
    if (!__has_day_) time.tm_mday = __year_day_ - DaysBeforeMonth(time, month) + 1;
  }
  // The caller need not have initialized the fields that the format lacks.
  if (time.tm_mon < 0 || time.tm_mon > 11 || time.tm_mday < 0 || time.tm_mday > 31) return;
  const int year_day = DaysBeforeMonth(time, time.tm_mon) + time.tm_mday - 1;
  time.tm_yday = __year_day_ >= 0 ? __year_day_ : year_day;
  time.tm_wday = __weekday_ >= 0 ? __weekday_ : Weekday(time, year_day);
}

// The field that tells which half of the day %p read, or whether a conversion that stands for
// several others got to its last one.
int* __time_fields::__probed_field(char conversion) const {
  if (conversion == 'p') return &__tm_->tm_hour;
  if (conversion == 'R') return &__tm_->tm_min;
  if (IsOneOf(conversion, "TXr")) return &__tm_->tm_sec;
  return IsOneOf(conversion, "Dx") ? &__tm_->tm_year : nullptr;
}

void __time_fields::__prepare(char conversion) {
  int* field = __probed_field(conversion);
  if (field == nullptr) return;
  __saved_ = *field;
  *field = conversion == 'p' ? 0 : kUnread;
}

void __time_fields::__record(char conversion, ios_base::iostate& state) {
  int* field = __probed_field(conversion);
  if (field != nullptr && *field == kUnread) {
    *field = __saved_;
    if (__glibc_behavior) state |= ios_base::failbit;
  }
  const bool has_failed = (state & ios_base::failbit) != 0;
  if (conversion == 'p') {
    if (!has_failed) __half_day_ = __tm_->tm_hour;
    // By default, %p also applies to an hour that did not come from %I.
    const bool applies = !has_failed && !__glibc_behavior && __saved_ <= 12;
    __tm_->tm_hour = applies ? __saved_ % 12 + __half_day_ : __saved_;
  }
  // Such a conversion may have read a part of the date before it failed.
  __has_date_ |= IsOneOf(conversion, "Dx") && __tm_->tm_mday != 0;
  if (has_failed) return;
  if (IsOneOf(conversion, "HRTXcr")) __hour12_ = -1;
  if (conversion == 'I') __hour12_ = __tm_->tm_hour;
  if (conversion == 'j') __year_day_ = __tm_->tm_yday;
  if (IsOneOf(conversion, "aAwc")) __weekday_ = __tm_->tm_wday;
  __has_date_ |= IsOneOf(conversion, "bBhdeyYFc");
  __has_month_ |= IsOneOf(conversion, "bBhmDFcx");
  __has_day_ |= IsOneOf(conversion, "deDFcx");
  __has_short_year_ |= IsOneOf(conversion, "yDx");
  __has_full_year_ |= IsOneOf(conversion, "YFc");
}

bool __time_fields::__takes(bool is_zone, const char* text, char next) {
  if (!is_zone) return '0' <= next && next <= '9' && strlen(text) < 2;
  return 'A' <= next && next <= 'Z' && (strlen(text) < 3 || strcmp(text, "AKS") == 0);
}

// The zones that libstdc++ accepts. Neither library stores an offset, so GMT+1 has to fail.
bool __time_fields::__is_known_zone(const char* name, char next) {
  static constexpr char kZones[][5] = {"AKST", "AST", "CET", "CST", "EET", "EST",
                                       "HST",  "IST", "JST", "MST", "NST", "PST"};
  for (const char* zone : kZones) {
    if (strcmp(name, zone) == 0) return true;
  }
  return strcmp(name, "GMT") == 0 && next != '+' && next != '-';
}

bool __time_fields::__record_number(char conversion, const char* digits) {
  if (*digits == '\0') return false;
  int number = 0;
  for (; *digits != '\0'; ++digits) number = number * 10 + (*digits - '0');
  if (conversion == 'C') {
    __century_ = number;
    __has_date_ = true;
    return true;
  }
  if (number > 53) return false;
  __week_ = number;
  __first_weekday_ = conversion == 'W' ? 1 : 0;
  return true;
}

_LIBCPP_END_NAMESPACE_STD
