#include "unwind_helpers.h"

#include <algorithm>
#include <utility>

#include "module_writer.h"
#include "write_barriers.h"

namespace backtab {
namespace {

// Linux's numbers, which need not be those of the system that the driver runs on.
constexpr std::int32_t kErrorAgain = 11;
constexpr std::int32_t kErrorNoMemory = 12;

}  // namespace

std::size_t UnwindHelpers::MostValues(char type) { return type == kExceptionReference ? 1 : 16; }

void UnwindHelpers::AddGlobals() {
  cursor_ = AddGlobal(0);
  limit_ = AddGlobal(0);
  result_ = AddGlobal(0);
  if (!Seek(kTags)) return;
  // Both C++ exceptions and longjmp carry one pointer.
  std::uint64_t tag = 0;
  List([&] {
    Byte();
    const std::uint64_t type = Number();
    if (type < types().size() && types()[type] == Signature{{kI32}, {}}) tags_.push_back(tag);
    ++tag;
  });
}

std::uint64_t UnwindHelpers::AddHelper(const std::string& name, const Signature& signature,
                                       std::string body) {
  helpers_.push_back({name, signature, std::move(body)});
  return function_types().size() + helpers_.size() - 1;
}

template <typename Make>
std::uint64_t UnwindHelpers::Find(const std::string& name, const Signature& signature,
                                  const Make& make) {
  std::uint64_t& index = indices_[name + ' ' + signature.parameters + ' ' + signature.results];
  if (index == 0) index = AddHelper(name, signature, make());
  return index;
}

void UnwindHelpers::AddHelpers() {
  // Only now are all functions known that can be resumed.
  for (std::size_t i = 0, count = helpers_.size(); i < count; ++i) {
    if (!helpers_[i].body.empty()) continue;
    std::string body = BodyOfResume(std::string(helpers_[i].signature.results));
    helpers_[i].body = std::move(body);
  }
  for (Helper& helper : helpers_) {
    AppendBytes(helper.body, {kEnd});
    if (helper.name.empty()) {
      AddCopy(helper.original, helper.body, std::move(helper.origins));
    } else {
      AddFunction(helper.name, helper.signature, helper.body);
    }
  }
}

void UnwindHelpers::ResumeInCopy(std::uint64_t function, std::string body,
                                 std::vector<CodeOrigin> origins) {
  body.pop_back();
  copies_[function] = AddHelper({}, {}, std::move(body));
  helpers_.back().original = function;
  helpers_.back().origins = std::move(origins);
}

std::int32_t UnwindHelpers::Register(std::uint64_t function, std::size_t frame_size) {
  largest_frame_ = std::max(largest_frame_, frame_size + SizeOf(kI32));
  std::vector<std::uint64_t>& functions = resumable_[SignatureOf(function).results];
  functions.push_back(function);
  return static_cast<std::int32_t>(functions.size() - 1);
}

std::uint64_t UnwindHelpers::Save(char type, std::size_t count) {
  return Find("save", {std::string(count, type), {}}, [&] {
    return type == kExceptionReference ? BodyOfSaveException() : BodyOfSave(type, count);
  });
}

std::uint64_t UnwindHelpers::Restore(char type, std::size_t count) {
  return Find("restore", {{}, std::string(count, type)}, [&] {
    return type == kExceptionReference ? BodyOfRestoreException() : BodyOfRestore(type, count);
  });
}

std::string UnwindHelpers::BodyOfSave(char type, std::size_t count) const {
  std::string code = {0};
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendConstant(code, static_cast<std::int32_t>(count * SizeOf(type)));
  AppendBytes(code, {kI32Subtract});
  AppendInstruction(code, kGlobalSet, cursor_);
  for (std::size_t i = 0; i < count; ++i) {
    AppendInstruction(code, kGlobalGet, cursor_);
    AppendInstruction(code, kLocalGet, i);
    AppendAccess(code, kFirstStoreOpcode, type, i * SizeOf(type));
  }
  if (card_table_) {
    AppendInstruction(code, kGlobalGet, cursor_);
    AppendMark(code, *card_table_, kernel::kSmallCards);
  }
  return code;
}

std::string UnwindHelpers::BodyOfRestore(char type, std::size_t count) const {
  std::string code = {0};
  for (std::size_t i = 0; i < count; ++i) {
    AppendInstruction(code, kGlobalGet, cursor_);
    AppendAccess(code, kFirstLoadOpcode, type, i * SizeOf(type));
  }
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendConstant(code, static_cast<std::int32_t>(count * SizeOf(type)));
  AppendBytes(code, {kI32Add});
  AppendInstruction(code, kGlobalSet, cursor_);
  return code;
}

// An exnref is opaque, but throwing and catching it reveals its tag and payload. The tag is saved
// as its position in `tags_` plus one. Other exceptions, such as the host's, come back as null.
std::string UnwindHelpers::BodyOfSaveException() {
  const std::uint64_t save_pair = Save(kI32, 2);
  std::string code;
  AppendBytes(code, {0, kBlock, kNoResult, kLocalGet, 0, kIsNullReference, kBranchIf, 0});
  for (std::size_t i = 0; i < tags_.size(); ++i) AppendBytes(code, {kBlock, kI32});
  AppendBytes(code, {kTryTable, kNoResult});
  AppendNumber(code, tags_.size() + 1);
  for (std::size_t i = 0; i < tags_.size(); ++i) {
    AppendInstruction(code, kCatchTag, tags_[i]);
    AppendNumber(code, i);
  }
  AppendInstruction(code, kCatchAny, tags_.size());
  AppendBytes(code, {kLocalGet, 0, kThrowReference, kEnd, kUnreachable});
  for (std::size_t i = 0; i < tags_.size(); ++i) {
    AppendBytes(code, {kEnd});
    AppendConstant(code, static_cast<std::int32_t>(i + 1));
    AppendInstruction(code, kReturnCall, save_pair);
  }
  AppendBytes(code, {kEnd, kI32Constant, 0, kI32Constant, 0});
  AppendInstruction(code, kCall, save_pair);
  return code;
}

std::string UnwindHelpers::BodyOfRestoreException() {
  enum Local : std::uint8_t { kPayload, kTag };
  std::string code = {1, 2, kI32};
  AppendInstruction(code, kCall, Restore(kI32, 2));
  AppendBytes(code, {kLocalSet, kTag, kLocalSet, kPayload});
  AppendBytes(code, {kTryTable, kNoResult, 1, kCatchAnyReference, 0});
  for (std::size_t i = 0; i < tags_.size(); ++i) {
    AppendBytes(code, {kLocalGet, kTag});
    AppendConstant(code, static_cast<std::int32_t>(i + 1));
    AppendBytes(code, {kI32Equal, kIf, kNoResult, kLocalGet, kPayload});
    AppendInstruction(code, kThrow, tags_[i]);
    AppendBytes(code, {kEnd});
  }
  AppendBytes(code, {kEnd, kNullReference, kExceptionReference});
  return code;
}

// Rewinding can start at any frame, so only the result has to be set.
void UnwindHelpers::AppendTurnAround(std::string& code, std::int32_t error) const {
  AppendConstant(code, -error);
  AppendInstruction(code, kGlobalSet, result_);
}

std::uint64_t UnwindHelpers::Leave(const std::string& results) {
  return Find("leave", {{kI32}, results}, [&] {
    std::string code = {0, kLocalGet, 0};
    AppendInstruction(code, kCall, Save(kI32, 1));
    AppendInstruction(code, kGlobalGet, cursor_);
    AppendInstruction(code, kGlobalGet, limit_);
    AppendBytes(code, {kI32LessUnsigned, kIf, kNoResult});
    AppendTurnAround(code, kErrorNoMemory);
    AppendInstruction(code, kReturnCall, Resume(results));
    AppendBytes(code, {kEnd});
    for (const char type : results) AppendZero(code, type);
    return code;
  });
}

std::uint64_t UnwindHelpers::Refuse(const std::string& results) {
  return Find("barrier", {results, results}, [&] {
    std::string code = {0, kLoop, kNoResult};
    AppendInstruction(code, kGlobalGet, cursor_);
    AppendBytes(code, {kIf, kNoResult});
    AppendTurnAround(code, kErrorAgain);
    AppendInstruction(code, kCall, Resume(results));
    for (std::size_t i = results.size(); i > 0; --i) AppendInstruction(code, kLocalSet, i - 1);
    AppendBytes(code, {kBranch, 1, kEnd, kEnd});
    for (std::size_t i = 0; i < results.size(); ++i) AppendInstruction(code, kLocalGet, i);
    return code;
  });
}

std::uint64_t UnwindHelpers::Resume(const std::string& results) {
  return Find("resume", {{}, results}, [] { return std::string(); });
}

// Two levels of switches keep the functions small, since engines compile them when first called.
// All calls are tail calls, so the rewound stack has no frames that the original lacked.
std::string UnwindHelpers::BodyOfResume(const std::string& results) {
  constexpr std::uint8_t kGroupBits = 6;
  constexpr std::size_t kGroupSize = 1 << kGroupBits;
  const std::vector<std::uint64_t>& functions = resumable_[results];
  std::vector<std::string> groups;
  for (std::size_t first = 0; first < functions.size(); first += kGroupSize) {
    std::vector<std::string> calls;
    for (std::size_t i = first; i < std::min(first + kGroupSize, functions.size()); ++i) {
      std::string call;
      for (const char type : SignatureOf(functions[i]).parameters) AppendZero(call, type);
      const auto copy = copies_.find(functions[i]);
      AppendInstruction(call, kReturnCall, copy == copies_.end() ? functions[i] : copy->second);
      calls.push_back(call);
    }
    std::string code = {0};
    AppendSwitch(code, {kLocalGet, 0, kI32Constant, kGroupSize - 1, kI32And}, calls);
    std::string call = {kLocalGet, 0};
    AppendInstruction(call, kReturnCall, AddHelper("resume", {{kI32}, results}, code));
    groups.push_back(call);
  }
  std::string code = {1, 1, kI32};
  AppendInstruction(code, kCall, Restore(kI32, 1));
  AppendBytes(code, {kLocalSet, 0});
  AppendSwitch(code, {kLocalGet, 0, kI32Constant, kGroupBits, kI32ShiftRight}, groups);
  return code;
}

std::string UnwindHelpers::BodyOfUnwindStack(std::uint64_t function) {
  enum Local : std::uint8_t { kTop, kLimit };
  const std::int32_t number = Register(function, 0);
  std::string code = {0};
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendBytes(code, {kIf, kNoResult, kI32Constant, 0});
  AppendInstruction(code, kGlobalSet, cursor_);
  AppendInstruction(code, kGlobalGet, result_);
  AppendBytes(code, {kReturn, kEnd, kLocalGet, kTop});
  AppendInstruction(code, kGlobalSet, cursor_);
  AppendBytes(code, {kLocalGet, kLimit});
  AppendConstant(code, static_cast<std::int32_t>(largest_frame_));
  AppendBytes(code, {kI32Add});
  AppendInstruction(code, kGlobalSet, limit_);
  AppendConstant(code, number);
  AppendInstruction(code, kReturnCall, Leave({kI32}));
  AppendBytes(code, {kEnd});
  return code;
}

std::string UnwindHelpers::BodyOfTakeFrames() const {
  std::string code = {0};
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendConstant(code, 0);
  AppendInstruction(code, kGlobalSet, cursor_);
  AppendBytes(code, {kEnd});
  return code;
}

std::string UnwindHelpers::BodyOfRewindStack() {
  enum Local : std::uint8_t { kFrames, kResult };
  std::string code = {0, kLocalGet, kFrames};
  AppendInstruction(code, kGlobalSet, cursor_);
  AppendBytes(code, {kLocalGet, kResult});
  AppendInstruction(code, kGlobalSet, result_);
  AppendInstruction(code, kReturnCall, Resume({}));
  AppendBytes(code, {kEnd});
  return code;
}

std::string UnwindHelpers::EndOfStackSwitch(std::uint64_t function) {
  std::string code;
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendBytes(code, {kIf, kNoResult});
  AppendConstant(code, Register(function, 0));
  AppendInstruction(code, kReturnCall, Leave({}));
  AppendBytes(code, {kEnd, kEnd});
  return code;
}

std::string UnwindHelpers::StartOfStackBase() {
  std::string code = {0};
  AppendInstruction(code, kGlobalGet, cursor_);
  AppendBytes(code, {kIf, kNoResult});
  AppendInstruction(code, kReturnCall, Resume({}));
  AppendBytes(code, {kEnd});
  return code;
}

}  // namespace backtab
