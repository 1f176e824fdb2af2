# Links one program from the objects of PHP's own Makefile: the command line, with FPM and OPcache as modules.
include Makefile

# libtool would compile each file twice, because OPcache is a shared object. This drops its two options.
LIBTOOL = sh -c 'shift; exec "$$@"'

# Only the engine and the code in which applications spend their time are worth a larger download.
fast = Zend/zend% ext/standard/% ext/pcre/% ext/json/% ext/gd/libgd/gd.lo ext/gd/libgd/gd_interpolation.lo
small = $(filter-out $(fast),$(PHP_GLOBAL_OBJS) $(PHP_CLI_OBJS) $(PHP_FPM_OBJS) $(shared_objects_opcache))
$(small): EXTRA_CFLAGS += $(if $(filter -O2,$(CFLAGS_CLEAN)),-Os)
$(small): EXTRA_CXXFLAGS += $(if $(filter -O2,$(CXXFLAGS_CLEAN)),-Os)

# It reads an uninitialized variable after a longjmp, so clang would drop the code that handles the jump.
ext/session/mod_user.lo: EXTRA_CFLAGS += -ftrivial-auto-var-init=zero

linked = $(PHP_GLOBAL_OBJS) $(PHP_BINARY_OBJS) $(PHP_CLI_OBJS) fpm.so opcache.so
objects: $(linked)

fpm.so: $(PHP_FPM_OBJS) $(PHP_FASTCGI_OBJS)
	$(CC) -shared $^ -o $@

opcache.so: $(shared_objects_opcache)
	$(CC) -shared $^ -o $@

# A fiber can be suspended, and a process can fork, below any function that calls back into PHP code.
# These never do, and need not be prepared for it.
leaves = ext/date/lib/% ext/pcre/pcre2lib/% ext/mbstring/libmbfl/% ext/bcmath/libbcmath/%
callers = $(filter-out $(leaves),$(linked)) dispatch.o libxml2 libsqlite3 libpq libpng libjpeg libzip libssl

php.wasm: dispatch.o $(linked)
	$(CC) $(CFLAGS_CLEAN) $(filter-out %.so,$^) -Wl,--dlopen=fpm.so -Wl,--dlopen=opcache.so \
	  -Wl,--wrap=__main_argc_argv $(addprefix -ffork-in=,$(callers)) $(EXTRA_LIBS) -o $@
