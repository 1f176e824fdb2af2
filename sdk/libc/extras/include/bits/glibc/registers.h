#ifndef BACKTAB_OWN_REGISTERS
/* Crash handlers take any processor that they do not know for x86. These are no macros, because
   those would also select its assembly. */
enum {
  REG_GS,
  REG_FS,
  REG_ES,
  REG_DS,
  REG_EDI,
  REG_ESI,
  REG_EBP,
  REG_ESP,
  REG_EBX,
  REG_EDX,
  REG_ECX,
  REG_EAX,
  REG_TRAPNO,
  REG_ERR,
  REG_EIP,
  REG_CS,
  REG_EFL,
  REG_UESP,
  REG_SS,
  REG_RBP,
  REG_RSP,
  REG_RIP
};
#endif
