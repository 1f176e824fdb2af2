// The manipulators of synchronized streams.
#pragma once

#if _LIBCPP_STD_VER >= 20
_LIBCPP_BEGIN_NAMESPACE_STD

// The base of basic_syncbuf, by which a manipulator finds one without knowing its allocator.
template <class _Char, class _Traits>
struct __emitting_buffer : basic_streambuf<_Char, _Traits> {
  virtual bool emit() = 0;
  virtual void set_emit_on_sync(bool) noexcept = 0;
};

#if _LIBCPP_HAS_RTTI
template <class _Char, class _Traits>
auto* __emitting_buffer_of(basic_ostream<_Char, _Traits>& __stream) {
  return dynamic_cast<__emitting_buffer<_Char, _Traits>*>(__stream.rdbuf());
}

template <class _Char, class _Traits>
basic_ostream<_Char, _Traits>& emit_on_flush(basic_ostream<_Char, _Traits>& __stream) {
  if (auto* __buffer = std::__emitting_buffer_of(__stream)) __buffer->set_emit_on_sync(true);
  return __stream;
}

template <class _Char, class _Traits>
basic_ostream<_Char, _Traits>& noemit_on_flush(basic_ostream<_Char, _Traits>& __stream) {
  if (auto* __buffer = std::__emitting_buffer_of(__stream)) __buffer->set_emit_on_sync(false);
  return __stream;
}

template <class _Char, class _Traits>
basic_ostream<_Char, _Traits>& flush_emit(basic_ostream<_Char, _Traits>& __stream) {
  auto* __buffer = std::__emitting_buffer_of(__stream.flush());
  if (__buffer != nullptr && !__buffer->emit()) __stream.setstate(ios_base::badbit);
  return __stream;
}
#endif

_LIBCPP_END_NAMESPACE_STD
#endif
