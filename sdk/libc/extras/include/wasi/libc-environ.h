/* wasi-libc reads the environment on first use. Here it is ready when the program starts. */
#ifndef BACKTAB_WASI_LIBC_ENVIRON_H
#define BACKTAB_WASI_LIBC_ENVIRON_H

#ifdef __cplusplus
extern "C" {
#endif

char **__wasilibc_get_environ(void);
void __wasilibc_ensure_environ(void);

/* These go back to the environment that the program started with. */
void __wasilibc_initialize_environ(void);
void __wasilibc_deinitialize_environ(void);
void __wasilibc_maybe_reinitialize_environ_eagerly(void);

#ifdef __cplusplus
}
#endif

#endif
