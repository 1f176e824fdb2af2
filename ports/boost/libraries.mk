# Compiles Boost's libraries from the top of its source. Its own build tool would have to be built first.

CPPFLAGS += -I$(stage)/include -DNDEBUG -DBOOST_ALL_NO_LIB -w
CXXFLAGS += -std=c++14

sources = $(foreach name,$2,$(wildcard libs/$1/src/$(name).cpp))

atomic := $(call sources,atomic,lock_pool)
chrono := $(call sources,chrono,*)
date_time := $(call sources,date_time,gregorian/greg_month)
filesystem := $(call sources,filesystem,*)
iostreams := $(call sources,iostreams,file_descriptor mapped_file gzip zlib)
log := $(call sources,log,* posix/*)
log_setup := $(call sources,log,setup/*)
program_options := $(call sources,program_options,*)
random := $(call sources,random,*)
regex := $(call sources,regex,*)
wserialization := $(call sources,serialization,*_w* codecvt_null)
serialization := $(filter-out $(wserialization),$(call sources,serialization,*))
system := $(call sources,system,*)
thread := $(call sources,thread,future pthread/thread pthread/once)
timer := $(call sources,timer,*)
unit_test_framework := test_main.cc $(filter-out %/cpp_main.cpp %/test_main.cpp,$(call sources,test,*))

libraries := atomic chrono date_time filesystem iostreams log log_setup program_options random regex \
  serialization wserialization system thread timer unit_test_framework

# The others are for processors and systems that this is not.
log := $(filter-out %_avx2.cpp %_ssse3.cpp,$(log))
libs/log/%.o: CPPFLAGS += -Ilibs/log/src -DBOOST_LOG_BUILDING_THE_LIB -DBOOST_LOG_SETUP_BUILDING_THE_LIB \
  -DBOOST_LOG_WITHOUT_EVENT_LOG -DBOOST_LOG_WITHOUT_DEBUG_OUTPUT -DBOOST_LOG_USE_NATIVE_SYSLOG
libs/atomic/%.o: CPPFLAGS += -Ilibs/atomic/src
libs/thread/%.o: CPPFLAGS += -DBOOST_THREAD_BUILD_LIB
# Projects written for Debian's shared library define this. test_main.cc adds what the others need.
libs/test/%.o test_main.o: CPPFLAGS += -DBOOST_TEST_DYN_LINK
vpath test_main.cc $(port)

all: $(libraries:%=$(stage)/lib/libboost_%.a)

.SECONDEXPANSION:
$(stage)/lib/libboost_%.a: $$(addsuffix .o,$$(basename $$($$*)))
	$(AR) rcs $@ $^
