// What generated functions use. Each adds what it does to a trace.
#include <setjmp.h>

#include <coroutine>
#include <exception>

struct Busy {
  unsigned code;
};
struct Broken {
  unsigned code;
};

void Trace(unsigned long long event);
bool Chance() noexcept;
// Throws Busy or Broken now and then.
unsigned Work(unsigned event);
// Now and then jumps instead.
unsigned WorkOrJump(unsigned event, jmp_buf target);
// The coroutine that the event loop resumes next.
extern std::coroutine_handle<> ready;

inline unsigned Retried(unsigned event) {
  for (;;) {
    try {
      return Work(event);
    } catch (const Busy& busy) {
      event += busy.code;
    }
  }
}

[[gnu::always_inline]] inline unsigned TriedTwice(unsigned event) {
  for (int i = 0; i < 2; ++i) {
    try {
      return Work(event);
    } catch (const Busy&) {
      ++event;
    }
  }
  return 0;
}

struct Guard {
  ~Guard() { Trace(event + static_cast<unsigned>(std::uncaught_exceptions())); }
  unsigned event;
};

struct CatchingGuard {
  ~CatchingGuard() {
    try {
      Work(event);
    } catch (...) {
      Trace(event + 1);
    }
  }
  unsigned event;
};

struct Tally {
  Tally();
  unsigned count;
};
extern thread_local Tally tally;

// A lazy task with symmetric transfer. If it yields, it also serves as a generator.
struct Task {
  struct promise_type;
  using Handle = std::coroutine_handle<promise_type>;
  struct ToWaiter : std::suspend_always {
    std::coroutine_handle<> await_suspend(Handle self) noexcept { return self.promise().waiter; }
  };
  struct promise_type {
    Task get_return_object() { return Task(Handle::from_promise(*this)); }
    std::suspend_always initial_suspend() noexcept { return {}; }
    ToWaiter final_suspend() noexcept { return {}; }
    std::suspend_always yield_value(unsigned event) {
      Trace(event);
      ready = Handle::from_promise(*this);
      return {};
    }
    void return_value(unsigned value) { result = value; }
    void unhandled_exception() { error = std::current_exception(); }

    unsigned result = 0;
    std::exception_ptr error;
    std::coroutine_handle<> waiter = std::noop_coroutine();
  };

  explicit Task(Handle frame) : handle(frame) {}
  Task(Task&& other) noexcept : handle(other.handle) { other.handle = {}; }
  ~Task() {
    if (handle) handle.destroy();
  }
  bool await_ready() noexcept { return false; }
  Handle await_suspend(std::coroutine_handle<> waiter) noexcept {
    handle.promise().waiter = waiter;
    return handle;
  }
  unsigned await_resume() {
    if (handle.promise().error) std::rethrow_exception(handle.promise().error);
    return handle.promise().result;
  }

  Handle handle;
};

inline Task VisibleChild(unsigned event) { co_return Work(event); }
// Runs a task, and now and then abandons it while it is suspended.
unsigned Run(Task task);

struct Sleep {
  bool await_ready() { return Chance(); }
  void await_suspend(std::coroutine_handle<> self) { ready = self; }
  unsigned await_resume() { return Work(event); }
  unsigned event;
};

struct MaybeSleep {
  bool await_ready() noexcept { return false; }
  bool await_suspend(std::coroutine_handle<> self) {
    if (Work(event) % 2 == 0) return false;
    ready = self;
    return true;
  }
  unsigned await_resume() noexcept { return event; }
  unsigned event;
};

[[gnu::noinline]] inline Task Child(unsigned event) {
  const Guard guard{event};
  co_return co_await Sleep{event};
}

// Prints a digest of the function's traces.
void Check(const char* name, unsigned (*function)());
