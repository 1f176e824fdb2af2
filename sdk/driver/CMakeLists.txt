# The compiler driver's unit tests. The driver itself is built by sdk/setup.sh, which must not need
# more than a C++ compiler.
add_library(driver-parts STATIC EXCLUDE_FROM_ALL
  atomic_access.cc atomics.cc clang_arguments.cc command_line.cc component.cc configuration.cc
  earlier_objects.cc exceptions.cc failing_calls.cc link_map.cc link_step.cc module_reader.cc
  response_file.cc
  cast_adapters.cc dynamic_calls.cc function_casts.cc loop_finder.cc loops.cc
  continuations.cc function_code.cc liveness.cc resumable_function.cc resume_plan.cc
  stack_effects.cc unwind_helpers.cc unwinding_calls.cc
  module_editor.cc passes.cc preemption.cc symbols.cc threads.cc)
target_compile_options(driver-parts PRIVATE -fno-exceptions -fno-rtti)
set_target_properties(driver-parts PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)

add_executable(driver-test
  atomics_test.cc clang_arguments_test.cc command_line_test.cc component_test.cc
  configuration_test.cc earlier_objects_test.cc exceptions_test.cc failing_calls_test.cc
  link_step_test.cc loops_test.cc module_editor_test.cc response_file_test.cc threads_test.cc)
target_compile_options(driver-test PRIVATE -fno-exceptions -fno-rtti)
target_link_libraries(driver-test PRIVATE driver-parts GTest::gtest_main)
gtest_discover_tests(driver-test DISCOVERY_TIMEOUT 120)
