// musl's timer_create under a second name, for the inline function of <time.h>, which this file
// therefore must not include.

int timer_create(int clock, void *event, void *timer);

int __timer_create_any(int clock, void *event, void *timer) {
  return timer_create(clock, event, timer);
}
