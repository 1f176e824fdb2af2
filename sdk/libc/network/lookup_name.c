// Host names for getaddrinfo and gethostbyname: address literals, then /etc/hosts, then the host's
// resolver, which knows the names of nodes and what a gateway allows. No DNS packets are sent.

#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <src/network/lookup.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "stdio_impl.h"
#include "syscall.h"

enum { kNameSize = 256 };

__kernel_call __kernel_resolve_name;

struct results {
  struct address *addresses;
  int count;
  int family;  // the one that is asked for, or AF_UNSPEC
  bool has_other_family;
};

static void add(struct results *results, const struct address *address) {
  if (results->family != AF_UNSPEC && results->family != address->family) {
    results->has_other_family = true;
  } else if (results->count < MAXADDRS) {
    results->addresses[results->count++] = *address;
  }
}

// The families come in the order that they have on Linux.
static void add_own(struct results *results, bool passive) {
  static const struct address own[] = {
      {.family = AF_INET6, .addr = {[15] = 1}},
      {.family = AF_INET, .addr = {127, 0, 0, 1}},
      {.family = AF_INET},
      {.family = AF_INET6},
  };
  add(results, &own[passive ? 2 : 0]);
  add(results, &own[passive ? 3 : 1]);
}

static void add_from_hosts_file(struct results *results, const char *name, char *canonical) {
  static const char blanks[] = " \t\r\n";
  unsigned char buffer[1032];
  FILE storage;
  FILE *const file = __fopen_rb_ca("/etc/hosts", &storage, buffer, sizeof buffer);
  if (file == NULL) return;
  char line[512];
  while (fgets(line, sizeof line, file) != NULL) {
    *strchrnul(line, '#') = '\0';
    char *rest;
    const char *const literal = strtok_r(line, blanks, &rest);
    const char *const first = strtok_r(NULL, blanks, &rest);
    const char *alias = first;
    while (alias != NULL && strcasecmp(alias, name) != 0) alias = strtok_r(NULL, blanks, &rest);
    struct address address = {0};
    if (alias == NULL || __lookup_ipliteral(&address, literal, AF_UNSPEC) <= 0) continue;
    if (results->count == 0) strlcpy(canonical, first, kNameSize);
    add(results, &address);
  }
  __fclose_ca(file);
}

static int add_from_resolver(struct results *results, const char *name) {
  struct in6_addr found[MAXADDRS];
  long count;
  do {
    pthread_testcancel();
    count = __kernel_resolve_name((long)name, (long)strlen(name), (long)found, MAXADDRS, 0, 0);
  } while (count == -EINTR);
  if (count == -ETIMEDOUT) return EAI_AGAIN;
  if (count < 0) return count == -ENOENT || count == -EINVAL ? EAI_NONAME : EAI_FAIL;
  for (long i = 0; i < count; ++i) {
    const bool is_ipv4 = IN6_IS_ADDR_V4MAPPED(&found[i]);
    struct address address = {.family = is_ipv4 ? AF_INET : AF_INET6};
    memcpy(address.addr, found[i].s6_addr + (is_ipv4 ? 12 : 0), is_ipv4 ? 4 : 16);
    add(results, &address);
  }
  return 0;
}

// For AI_V4MAPPED: the IPv4 addresses count only if there are no others, or with AI_ALL.
static void map_to_ipv6(struct results *results, bool all) {
  bool has_ipv6 = false;
  for (int i = 0; i < results->count; ++i) has_ipv6 |= results->addresses[i].family == AF_INET6;
  int kept = 0;
  for (int i = 0; i < results->count; ++i) {
    struct address address = results->addresses[i];
    if (address.family == AF_INET) {
      if (has_ipv6 && !all) continue;
      address = (struct address){.family = AF_INET6, .addr = {[10] = 0xff, [11] = 0xff}};
      memcpy(address.addr + 12, results->addresses[i].addr, 4);
    }
    results->addresses[kept++] = address;
  }
  results->count = kept;
}

static int add_named(struct results *results, const char *name, char *canonical, int flags) {
  if (*name == '\0' || strlcpy(canonical, name, kNameSize) >= kNameSize - 1) return EAI_NONAME;
  struct address literal = {0};
  const int parsed = __lookup_ipliteral(&literal, name, AF_UNSPEC);
  if (parsed < 0) return parsed;
  if (parsed > 0) {
    // As in glibc, ::ffff:127.0.0.1 is also an address of IPv4.
    if (results->family == AF_INET && literal.family == AF_INET6 &&
        IN6_IS_ADDR_V4MAPPED(literal.addr)) {
      literal.family = AF_INET;
      memmove(literal.addr, literal.addr + 12, 4);
    }
    add(results, &literal);
    // gethostbyname passes these flags, and does not know glibc's code for the wrong family.
    return results->count > 0 ? 0 : flags == AI_CANONNAME ? EAI_NODATA : EAI_ADDRFAMILY;
  }
  if (flags & AI_NUMERICHOST) return EAI_NONAME;
  add_from_hosts_file(results, name, canonical);
  const int error = results->count == 0 ? add_from_resolver(results, name) : 0;
  if (results->count > 0) return 0;
  return results->has_other_family ? EAI_NODATA : error != 0 ? error : EAI_NONAME;
}

int __lookup_name(struct address buf[static MAXADDRS], char canon[static 256], const char *name,
                  int family, int flags) {
  const bool maps = family == AF_INET6 && (flags & AI_V4MAPPED);
  struct results results = {.addresses = buf, .family = maps ? AF_UNSPEC : family};
  if (name == NULL) {
    add_own(&results, flags & AI_PASSIVE);
  } else {
    const int error = add_named(&results, name, canon, flags);
    if (error != 0) return error;
  }
  if (maps) map_to_ipv6(&results, flags & AI_ALL);
  if (name == NULL || !(flags & AI_CANONNAME)) *canon = '\0';
  return results.count;
}
