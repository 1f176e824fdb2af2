/* The tests trace their allocations for a script of glibc's, which does not run here. */
#define mtrace() ((void)0)
#define muntrace() ((void)0)
