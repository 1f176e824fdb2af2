# Builds pg_cron in a folder of PostgreSQL's contrib. Its own Makefile has to run pg_config.
EXTENSION = pg_cron
MODULE_big = pg_cron
OBJS = pg_cron_clock.o $(patsubst %.c,%.o,$(filter-out src/pg_cron.c,$(wildcard src/*.c)))
DATA = $(wildcard pg_cron--*--*.sql)
DATA_built = pg_cron--1.0.sql
PG_CPPFLAGS = -Iinclude -I$(libpq_srcdir)
SHLIB_LINK_INTERNAL = $(libpq)

subdir = contrib/pg_cron
top_builddir = ../..
include $(top_builddir)/src/Makefile.global
include $(top_srcdir)/contrib/contrib-global.mk

vpath pg_cron_clock.c $(top_builddir)/backtab

$(DATA_built): $(top_builddir)/backtab/pg_cron_check.sql pg_cron.sql
	cat $^ >$@
