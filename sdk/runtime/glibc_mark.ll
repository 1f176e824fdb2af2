; The driver has clang add this to what it compiles with -fglibc-behavior. See mark.ll.
!llvm.ident = !{!0}
!0 = !{!"backtab-glibc-behavior version 1"}
