#include "trace/trace.h"

#include "host/clock.h"

namespace kernel {
namespace {

constinit TraceRecord trace_record{};

void ReportCall(const TraceRecord& record) {
  if (record.name == nullptr) return;
  trace_record = record;
  host::Now();
}

}  // namespace

constinit bool is_traced = false;

long RunTraced(Handler handler, const char* name, const long* arguments) {
  ReportCall({name, arguments, 0, 0});
  const long result = handler(arguments);
  ReportCall({name, arguments, 1, result});
  return result;
}

long RunTraced(Handler handler, const char* name, long a, long b, long c, long d, long e, long f) {
  const long arguments[] = {a, b, c, d, e, f};
  return RunTraced(handler, name, arguments);
}

#ifdef __wasm__
extern "C" __attribute__((export_name("backtab:trace"))) TraceRecord* backtab_start_trace() {
  is_traced = true;
  return &trace_record;
}
#endif

}  // namespace kernel
