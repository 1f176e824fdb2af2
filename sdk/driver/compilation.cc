#include "compilation.h"

#include <string_view>

#include "ir_text.h"
#include "placement.h"
#include "system.h"

namespace backtab {
namespace {

// The stages in the back end, as LLVM's options -stop-… and -start-… name them.
std::string PlaceInBackEnd(Stage stage) {
  return stage == Stage::kLowered ? "before=win-eh-prepare" : "after=indirectbr-expand";
}

// The module is the first document of LLVM's YAML, indented by two spaces. Returns "" if machine
// code follows, since the back end has then run too far.
std::string ModuleInYaml(std::string_view yaml) {
  std::string module;
  if (!TakeTextLine(yaml).starts_with("--- |")) return "";
  while (yaml.starts_with("  ")) module.append(TakeTextLine(yaml).substr(2)).append("\n");
  return yaml.starts_with("...") && yaml.find("\n  bb.") == std::string_view::npos ? module : "";
}

}  // namespace

void Compilation::RunUntil(Stage stage) {
  if (stage <= stage_) return;
  TakeModule(StepTo(stage));
  stage_ = stage;
}

void Compilation::SplitCoroutines() {
  CompileJob step = StepTo(Stage::kOptimized);
  step.options = {"-triple", LinkerOption(job_.options, "-triple")};
  TakeModule(step);
}

void Compilation::Finish(const Job& more_options) {
  CompileJob step = NextStep();
  step.Add(more_options);
  if (step.action != "-emit-llvm") return Run(step);
  step.output = directory_ + "/stage.ll";
  TakeModule(step);
  if (status_ != 0) return;
  // The first line would name the temporary file.
  if (module_.starts_with("; ModuleID = ") && !Mentions(job_.input, "\n"))
    module_.replace(0, module_.find('\n'), "; ModuleID = '" + job_.input + "'");
  if (job_.output == "-") {
    PrintOutput(module_);
  } else if (!WriteFile(job_.output, module_)) {
    Fail("cannot write " + job_.output);
  }
}

Compilation Compilation::OfOptimizedIr(const std::string& path) const {
  CompileJob job = NextStep();
  job.Add({"-disable-llvm-passes"});
  job.language = "ir";
  job.input = path;
  return {std::move(job), directory_, run_};
}

CompileJob Compilation::StepTo(Stage stage) const {
  CompileJob step = NextStep();
  step.DropLto();
  // No edit maintains the order of a value's uses.
  step.Drop("-emit-llvm-uselists");
  step.output = directory_ + "/stage.ll";
  step.action = stage > Stage::kOptimized ? "-emit-obj" : "-emit-llvm";
  if (stage == Stage::kUnoptimized) step.Add({"-disable-llvm-passes"});
  if (stage > Stage::kOptimized) step.Add({"-mllvm", "-stop-" + PlaceInBackEnd(stage)});
  return step;
}

CompileJob Compilation::NextStep() const {
  CompileJob step = job_;
  if (stage_ == Stage::kInput) return step;
  step.language = "ir";
  step.input = directory_ + "/module.ll";
  for (const char* option :
       {"-mlink-bitcode-file", "-dependency-file", "-MT", "-serialize-diagnostic-file"}) {
    step.DropWithValue(option);
  }
  for (const char* prefix : {"-discard-value-names", "-ftime-trace=", "-Werror"}) step.Drop(prefix);
  std::erase(step.options, "-v");
  // The places of the second kind refer to a source that this step has not read.
  step.Add({"-Wno-unknown-warning-option", "-Wno-attribute-warning"});
  if (stage_ >= Stage::kOptimized) step.Add({"-disable-llvm-passes"});
  if (stage_ > Stage::kOptimized) step.Add({"-mllvm", "-start-" + PlaceInBackEnd(stage_)});
  return step;
}

void Compilation::Run(const CompileJob& step) {
  if (status_ != 0) return;
  const bool reads_input = stage_ == Stage::kInput;
  if (!reads_input && !WriteFile(step.input, module_)) return Fail("cannot write " + step.input);
  const std::string messages = directory_ + "/stage-messages";
  status_ = run_(step.ToJob(), messages);
  (reads_input ? input_messages_ : later_messages_) += ReadFile(messages).value_or("");
}

void Compilation::TakeModule(const CompileJob& step) {
  Remove(step.output);
  Run(step);
  module_ = status_ == 0 ? ReadFile(step.output).value_or("") : "";
  if (!step.WritesIr()) module_ = ModuleInYaml(module_);
  if (status_ == 0 && !Mentions(module_, "\ntarget triple = ")) {
    Fail(job_.clang + " has not written the IR that backtab must check for " + job_.input +
         "; remove options that stop it early, or set up backtab with a tested LLVM");
  }
}

void Compilation::Fail(const std::string& message) {
  later_messages_ += "error: " + message + "\n";
  status_ = 1;
}

}  // namespace backtab
