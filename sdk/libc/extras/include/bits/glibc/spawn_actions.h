#ifndef BACKTAB_OWN_SPAWN_ACTIONS
#ifdef __cplusplus
inline namespace __backtab {
#endif
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *, int);
int posix_spawn_file_actions_addtcsetpgrp_np(posix_spawn_file_actions_t *, int);
#ifdef __cplusplus
}
#endif
#endif
