# Lua, SQLite and zlib, each with a workload, for any compiler and flags. programs.ts sets $(out), $(compiler) and
# $(flags), and $(lua), $(sqlite) and $(zlib) to the sources of these ports.

.DELETE_ON_ERROR:
.SECONDARY:

here := bench/compute

lua_names := lapi lauxlib lbaselib lcode lcorolib lctype ldblib ldebug ldo ldump lfunc lgc linit \
  liolib llex lmathlib lmem loadlib lobject lopcodes loslib lparser lstate lstring lstrlib ltable \
  ltablib ltm lua lundump lutf8lib lvm lzio
zlib_names := adler32 compress crc32 deflate inffast inflate inftrees trees uncompr zutil

$(out)/lua: $(lua_names:%=$(out)/lua-%.o)
$(out)/sqlite: $(out)/sqlite-library.o $(out)/sqlite-script.o $(out)/sqlite-ordered.o
$(out)/zlib: $(zlib_names:%=$(out)/zlib-%.o) $(out)/zlib-main.o
$(out)/lua $(out)/sqlite $(out)/zlib: .toolchain/stamps/runtime .toolchain/stamps/driver
	$(compiler) $(flags) $(filter %.o,$^) -lm -o $@

compile = mkdir -p $(out) && $(compiler) $(flags) -c $< -o $@
sqlite_flags := -I$(sqlite) -include options.h

$(out)/lua-%.o: $(lua)/src/%.c
	$(compile) -DLUA_USE_POSIX
$(out)/sqlite-library.o: $(sqlite)/sqlite3.c
	$(compile) $(sqlite_flags)
$(out)/sqlite-script.o: ports/sqlite/script.c
	$(compile) $(sqlite_flags)
$(out)/sqlite-ordered.o: ports/sqlite/ordered_writes.c
	$(compile) $(sqlite_flags)
$(out)/zlib-%.o: $(zlib)/%.c
	$(compile) -w
$(out)/zlib-main.o: $(here)/zlib.c
	$(compile) -I$(zlib)
