// The globals and small functions that rewritten code uses to save and restore frames; see
// continuations.h. Each function is added when it is first needed.

#ifndef BACKTAB_SDK_REWRITE_UNWIND_HELPERS_H_
#define BACKTAB_SDK_REWRITE_UNWIND_HELPERS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "module_editor.h"

namespace backtab {

class UnwindHelpers : public ModuleEditor {
 public:
  // The global with the address of the last saved byte. It is zero unless the stack is being
  // unwound or rewound. A call returns only during the one, and a function starts only during the
  // other, so no more state is needed.
  std::uint64_t cursor() const { return cursor_; }

  // The most values of a type that one call saves or restores.
  static std::size_t MostValues(char type);

  // These return functions. `results` are those of the frame or call in question.
  //
  // Takes values and saves them, or restores and returns them.
  std::uint64_t Save(char type, std::size_t count);
  std::uint64_t Restore(char type, std::size_t count);
  // Takes the number of a function that has saved its locals, completes its frame, and returns
  // zeros. If the next frame might not fit, it turns around and resumes this one.
  std::uint64_t Leave(const std::string& results);
  // Starts the function of the next saved frame.
  std::uint64_t Resume(const std::string& results);
  // Takes the results of a call and returns them. During unwinding it turns around instead.
  std::uint64_t Refuse(const std::string& results);

  // Makes a function known to Resume, and returns its number for Leave. `frame_size` is the most
  // that it saves.
  std::int32_t Register(std::uint64_t function, std::size_t frame_size);
  // Makes Resume start this version of a function instead.
  void ResumeInCopy(std::uint64_t function, std::string body, std::vector<CodeOrigin> origins);

 protected:
  UnwindHelpers(std::string_view module, std::optional<std::uint32_t> card_table)
      : ModuleEditor(module), card_table_(card_table) {}

  // After Open.
  void AddGlobals();
  // The bodies of the functions that sdk/libc/process/continuation.c leaves to the driver. The
  // first needs all other functions registered.
  std::string BodyOfUnwindStack(std::uint64_t function);
  std::string BodyOfTakeFrames() const;
  std::string BodyOfRewindStack();
  // Rewinding has to go through each switch to a new stack of the engine again, so these two
  // functions of sdk/kernel/gate/stack_switch.S get a new last and a new first byte.
  std::string EndOfStackSwitch(std::uint64_t function);
  std::string StartOfStackBase();
  // Before Write.
  void AddHelpers();

 private:
  struct Helper {
    std::string name;
    Signature signature;
    std::string body;  // without its last `end`
    // Of a copy, which has no name.
    std::uint64_t original = 0;
    std::vector<CodeOrigin> origins = {};
  };

  // Returns the index of a helper. If it is new, `make` returns its body and may ask for others.
  template <typename Make>
  std::uint64_t Find(const std::string& name, const Signature& signature, const Make& make);
  std::uint64_t AddHelper(const std::string& name, const Signature& signature, std::string body);

  std::string BodyOfSave(char type, std::size_t count) const;
  std::string BodyOfRestore(char type, std::size_t count) const;
  std::string BodyOfSaveException();
  std::string BodyOfRestoreException();
  std::string BodyOfResume(const std::string& results);
  void AppendTurnAround(std::string& code, std::int32_t error) const;

  const std::optional<std::uint32_t> card_table_;
  std::uint64_t cursor_ = 0;
  std::uint64_t limit_ = 0;          // a global: below this address, the next frame might not fit
  std::uint64_t result_ = 0;         // a global: what __unwind_stack returns when it is rewound
  std::vector<std::uint64_t> tags_;  // those of exceptions that can be saved
  std::size_t largest_frame_ = 0;

  std::vector<Helper> helpers_;
  std::map<std::uint64_t, std::uint64_t> copies_;  // by their originals
  std::map<std::string, std::uint64_t> indices_;   // of the helpers, by name and signature
  std::map<std::string, std::vector<std::uint64_t>> resumable_;  // functions, by their results
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_UNWIND_HELPERS_H_
