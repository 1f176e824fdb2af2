// `python -X preload=MODULE,… (-c CODE | -m MODULE | -- SCRIPT) ARGUMENT…` imports modules before
// it runs its program, or restores a checkpoint of that. docs/internals/checkpoints.md has the
// design.

#include <Python.h>
#include <sys/stat.h>

#include <climits>
#include <csignal>

#include "buffer.h"
#include "checkpoints.h"
#include "inputs.h"
#include "memory.h"
#include "watch.h"

extern "C" {
int __real_Py_BytesMain(int count, char** arguments);
const PyConfig* _Py_GetConfig();
}

namespace preload {
namespace {

constexpr std::string_view kOption = "preload=";

constexpr char kSource[] = {
#embed "imports.py" suffix(, 0)
};

// The globals of imports.py.
constinit PyObject* globals = nullptr;

PyObject* ListOf(char** strings) {
  PyObject* const list = PyList_New(0);
  for (; list != nullptr && *strings != nullptr; ++strings) {
    PyObject* const item = PyBytes_FromString(*strings);
    if (item == nullptr || PyList_Append(list, item) != 0) return nullptr;
    Py_DECREF(item);
  }
  return list;
}

PyObject* GetVariable(PyObject* /*module*/, PyObject* name) {
  const char* const text = PyBytes_AS_STRING(name);
  if (std::strlen(text) != size_t(PyBytes_GET_SIZE(name))) Py_RETURN_NONE;
  AdmitVariable(text);
  return Py_BuildValue("y", GivenVariable(text));
}

PyObject* GetEnvironment(PyObject* /*module*/, PyObject* /*nothing*/) {
  AdmitEnvironment();
  return ListOf(start.environment);
}

PyObject* GetArguments(PyObject* /*module*/, PyObject* /*nothing*/) {
  Note(Input::kArguments);
  return ListOf(start.arguments);
}

PyObject* GetProcessKey(PyObject* /*module*/, PyObject* /*nothing*/) {
  return PyBytes_FromStringAndSize(ProcessKey().data(), std::ssize(ProcessKey()));
}

PyObject* RefuseSeed(PyObject* /*module*/, PyObject* /*nothing*/) {
  Refuse("seeds a random generator with a computed value");
}

constinit PyMethodDef functions[] = {
    {"variable", GetVariable, METH_O, nullptr},
    {"environment", GetEnvironment, METH_NOARGS, nullptr},
    {"arguments", GetArguments, METH_NOARGS, nullptr},
    {"process_key", GetProcessKey, METH_NOARGS, nullptr},
    {"refuse_seed", RefuseSeed, METH_NOARGS, nullptr},
    {},
};

// A normal start reports the details.
void Require(bool has_worked) {
  if (!has_worked) StartNormally("it could not be initialized");
}

void Require(PyStatus status) { Require(PyStatus_Exception(status) == 0); }

PyObject* Function(const char* name) { return PyDict_GetItemString(globals, name); }

// The arguments stay out of the configuration, so that nodes with other programs can use it.
void Initialize() {
  PyConfig config;
  PyConfig_InitPythonConfig(&config);
  char* const arguments[] = {start.arguments[0], const_cast<char*>("-c"), const_cast<char*>("")};
  Require(PyConfig_SetBytesArgv(&config, std::size(arguments), arguments));
  // The second phase imports `site`, which reads the environment.
  config._init_main = 0;
  Require(Py_InitializeFromConfig(&config));
  PyConfig_Clear(&config);
  PyObject* const module = PyModule_New("_start");
  globals = Py_BuildValue("{sO}", "_start", module);
  Require(globals != nullptr && PyModule_AddFunctions(module, functions) == 0);
  Require(PyRun_String(kSource, Py_file_input, globals, globals) != nullptr);
  Require(_Py_InitializeMain());
}

void MaskInterrupt(int how) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGINT);
  sigprocmask(how, &set, nullptr);
}

void Import(const char* directory) {
  for (const Input input : {Input::kProgram, Input::kSetting, Input::kImages}) Note(input);
  // As an exception, it would look like a failed import.
  MaskInterrupt(SIG_BLOCK);
  BeginWatch();
  Initialize();
  PyObject* const problem = PyObject_CallFunction(Function("import_all"), "sN", start.modules,
                                                  PyUnicode_DecodeFSDefault(directory));
  Require(problem != nullptr);
  if (problem != Py_None) {
    PyObject* const text = PyUnicode_AsEncodedString(problem, "utf-8", "backslashreplace");
    Require(text != nullptr);
    GiveUp(PyBytes_AS_STRING(text));
  }
  EndWatch();
  if (!CanSaveMemory()) GiveUp("an import shares memory, or has hundreds of mappings");
}

// Does what Python's parser of the command line would have done.
void SetProgram(int count, const char* working_directory) {
  auto* const config = const_cast<PyConfig*>(_Py_GetConfig());
  char** const arguments = start.arguments;
  const std::string_view option = arguments[1];
  // The imports have had the program's entry in sys.path, and may have put others before it.
  config->safe_path = 1;
  Buffer text;
  if (option == "--" && arguments[2][0] != '/') (text += working_directory) += "/";
  (text += arguments[2]) += option == "-c" ? "\n" : "";
  wchar_t** const field = option == "-c"   ? &config->run_command
                          : option == "-m" ? &config->run_module
                                           : &config->run_filename;
  Require(PyConfig_SetString(config, &config->run_command, nullptr));
  Require(PyConfig_SetBytesString(config, field, text.c_str()));
  Require(PyConfig_SetBytesArgv(config, count - 2, arguments + 2));
  if (option != "--") Require(PyConfig_SetBytesString(config, config->argv.items, arguments[1]));
}

// What Python puts at the front of sys.path.
void FindDirectory(char (&directory)[PATH_MAX]) {
  struct stat status;
  const std::string_view option = start.arguments[1];
  const std::string_view script = start.arguments[2];
  if (option == "-c") {
    directory[0] = '\0';
  } else if (option == "-m") {
    Require(getcwd(directory, sizeof directory) != nullptr);
  } else if (realpath(start.arguments[2], directory) == nullptr || stat(directory, &status) != 0) {
    StartNormally("its script cannot be found");
  } else if (!S_ISDIR(status.st_mode) && !script.ends_with(".zip") && !script.ends_with(".pyz")) {
    *std::max(std::strrchr(directory, '/'), directory + 1) = '\0';
  }
}

Start StartOf(const char* modules, char** arguments) {
  Start given = {modules, arguments, environ, {}, {}, umask(0)};
  umask(given.file_mask);
  sigprocmask(SIG_SETMASK, nullptr, &given.blocked);
  for (int number = 1; number < _NSIG; ++number) {
    struct sigaction action = {};
    sigaction(number, nullptr, &action);
    if (action.sa_handler == SIG_IGN) sigaddset(&given.ignored, number);
  }
  return given;
}

int Run(int count) {
  const Layout layout = FirstLayout();
  char directory[PATH_MAX];
  char working_directory[PATH_MAX];
  FindDirectory(directory);
  Require(getcwd(working_directory, sizeof working_directory) != nullptr);
  Buffer settings;
  const char* const texts[] = {start.modules, start.arguments[0], directory, working_directory};
  for (const char* const text : texts) {
    settings += {text, std::strlen(text) + 1};
  }
  const int numbers[] = {getpid(), isatty(STDIN_FILENO), isatty(STDOUT_FILENO),
                         isatty(STDERR_FILENO)};
  (settings += BytesOf(layout)) += BytesOf(numbers);
  DescribeStart(settings.view(), ListImages().view());

  const Buffer problem = RestoreCheckpoint(layout);
  Buffer outcome;
  if (problem.view().empty()) {
    outcome += "restored";
  } else {
    Import(directory);
    SaveCheckpoint(layout);
    (outcome += "not restored: ") += problem.view();
  }
  CloseCheckpoints();
  SetProgram(count, working_directory);
  Require(PyObject_CallFunction(Function("resume"), "N",
                                PyUnicode_DecodeFSDefault(outcome.c_str())) != nullptr);
  CatchUp();
  MaskInterrupt(SIG_UNBLOCK);
  return Py_RunMain();
}

}  // namespace

extern "C" int __wrap_Py_BytesMain(int count, char** arguments) {
  const auto is = [&](int index, std::string_view word) { return arguments[index] == word; };
  if (count < 5 || !is(1, "-X") || !std::string_view(arguments[2]).starts_with(kOption) ||
      !(is(3, "-c") || is(3, "-m") || is(3, "--"))) {
    return __real_Py_BytesMain(count, arguments);
  }
  const char* const modules = arguments[2] + kOption.size();
  arguments[2] = arguments[0];
  start = StartOf(modules, arguments + 2);
  return Run(count - 2);
}

}  // namespace preload
