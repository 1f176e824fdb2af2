// The component around a program.
//
// The encoder needs Node and takes longer than the rest of a link, and yet looks only at the
// interface of a core module: at the names and types of what it imports and exports, and at the
// component types that it carries. So it is given a module that has no more than these. What it
// makes of that serves all programs with the same interface, among them the next version of this
// one.

#ifndef BACKTAB_SDK_DRIVER_COMPONENT_H_
#define BACKTAB_SDK_DRIVER_COMPONENT_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// A core module with the interface of `module` and nothing behind it. Nothing for a module with an
// interface that wasm-ld does not make of C and C++.
std::optional<std::string> InterfaceOf(std::string_view module);

// `component`, which the encoder has made of the interface of `module`, around `module` itself.
// Nothing when `component` is none.
std::optional<std::string> WithModule(std::string_view component, std::string_view module);

// Whether this is a component without exports. The encoder drops those that no world declares.
bool ExportsNothing(std::string_view component);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMPONENT_H_
