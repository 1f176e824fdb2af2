// Compiled twice, with different values of MODULE.
#include <cstdio>

#include "shared.h"

#ifndef MODULE
#define MODULE "unnamed"
#endif

extern "C" {
int NextTicket();
int Exported();
extern int tickets;

int reports = 10;
thread_local int per_thread = 20;
const char* Name() { return MODULE; }
}

struct Plugin {
  Plugin() { Say(MODULE, "constructor"); }
  virtual ~Plugin() { Say(MODULE, "destructor"); }
  virtual const char* Title() const { return MODULE; }
};

// With a function that is not inline, type information is a strong symbol.
struct Keyed {
  virtual ~Keyed();
};
Keyed::~Keyed() = default;

Plugin plugin;
Plugin* volatile current = &plugin;

[[gnu::constructor(200)]] static void Early() { Say(MODULE, "early"); }

extern "C" void Report() {
  ++Instances();
  const int ticket = NextTicket();
  std::printf("%s %s: %d %d, ticket %d of %d, %d\n", Name(), current->Title(), ++reports,
              ++per_thread, ticket, tickets, Exported());
}

extern "C" void Throw() { throw Failure{MODULE}; }
