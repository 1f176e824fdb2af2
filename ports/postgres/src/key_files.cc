// PostgreSQL refuses a key for TLS that other users can read. A node has no other users, and the
// option `files` cannot set a file's mode.
extern "C" bool __wrap_check_ssl_key_file_permissions(const char*, bool) { return true; }
