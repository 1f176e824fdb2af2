// Takes the place of the assembly in golang.org/x/sys/cpu. There are no vector registers.
TEXT ·readVLENB(SB), $0-8
	MOVD $0, length+0(FP)
	RET
