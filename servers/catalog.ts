/** What each server's package is made of. Its code is src/NAME.ts. */

/** A third-party project that is compiled into a package. */
export interface Upstream {
  readonly title: string;
  /** The Debian source package, whose upstream archive is built. */
  readonly source: string;
  /** Whether `backtab port` builds it, and not the gallery. */
  readonly isPort?: true;
  /** The SPDX expression. */
  readonly license: string;
  /** The files with its licenses. */
  readonly texts: readonly string[];
  /** The file that states its version, and the pattern that captures it. */
  readonly version: readonly [file: string, pattern: RegExp];
  /** A glob of its compiled sources, whose comments may have further notices. */
  readonly code: string;
}

/** A server's package. */
export interface ServerPackage {
  /** The server comes first. */
  readonly upstreams: readonly [Upstream, ...Upstream[]];
  /** The paths in the checkout of the files that the code refers to, by their names in the package. */
  readonly assets: Readonly<Record<string, string>>;
  /** The options in the README's example. */
  readonly example: string;
}

const pcre2: Upstream = {
  ...{ title: 'PCRE2', source: 'pcre2', isPort: true, license: 'BSD-3-Clause', texts: ['LICENCE'] },
  version: ['ChangeLog', /^Version (\S+)/m],
  code: 'src/pcre2_*.c',
};

const zlib: Upstream = {
  ...{ title: 'zlib', source: 'zlib', isPort: true, license: 'Zlib', texts: ['LICENSE'] },
  version: ['zlib.h', /ZLIB_VERSION "(.+)"/],
  code: '*.c',
};

const libevent: Upstream = {
  ...{
    title: 'libevent',
    source: 'libevent',
    isPort: true,
    license: 'BSD-3-Clause',
    texts: ['LICENSE'],
  },
  version: ['configure.ac', /AC_INIT\(libevent,([\d.]+)/],
  code: '*.c',
};

const built = (name: string): Record<string, string> => ({ [name]: `build/gallery/${name}` });

/** By the name after `@backtab/`, which is also the program's name in the gallery. */
export const catalog: Readonly<Record<string, ServerPackage>> = {
  redis: {
    upstreams: [
      {
        ...{ title: 'Redis', source: 'redis', license: 'BSD-3-Clause AND BSD-2-Clause AND MIT' },
        texts: [
          'COPYING',
          'deps/lua/COPYRIGHT',
          'deps/hiredis/COPYING',
          'deps/hdr_histogram/LICENSE.txt',
        ],
        version: ['src/version.h', /REDIS_VERSION "(.+)"/],
        code: '{src,deps/hiredis,deps/lua/src}/*.{c,h}',
      },
    ],
    assets: built('redis-server.wasm'),
    example: "{ disk: 'cache' }",
  },
  postgres: {
    upstreams: [
      {
        ...{ title: 'PostgreSQL', source: 'postgresql-15', license: 'PostgreSQL' },
        texts: ['COPYRIGHT', 'src/backend/regex/COPYRIGHT'],
        version: ['configure.ac', /AC_INIT\(\[PostgreSQL\], \[(.+?)\]/],
        code: 'src/{backend,common,port,timezone}/**/*.c',
      },
      {
        ...{
          title: 'dash',
          source: 'dash',
          license: 'BSD-3-Clause AND GPL-2.0-or-later',
          texts: ['COPYING'],
        },
        version: ['configure.ac', /AC_INIT\(\[?dash\]?, ?\[?([\d.]+)/],
        code: 'src/**/*.c',
      },
      {
        ...{ title: 'BusyBox', source: 'busybox', license: 'GPL-2.0-only', texts: ['LICENSE'] },
        version: ['Makefile', /VERSION = (\d+)\nPATCHLEVEL = (\d+)\nSUBLEVEL = (\d+)/],
        code: '!(scripts|examples|testsuite)/**/*.c',
      },
    ],
    assets: {
      'postgres.wasm': 'build/gallery/postgresql/postgres',
      'initdb.wasm': 'build/gallery/postgresql/initdb',
      'data.tar': 'build/gallery/postgresql/data.tar',
      'sh.wasm': 'build/gallery/bin/sh',
      'busybox.wasm': 'build/gallery/bin/busybox',
      'start.sh': 'ports/postgres/start.sh',
      'settings.conf': 'ports/postgres/settings.conf',
    },
    example: "{ database: 'app' }",
  },
  nginx: {
    upstreams: [
      {
        ...{ title: 'nginx', source: 'nginx', license: 'BSD-2-Clause', texts: ['LICENSE'] },
        version: ['src/core/nginx.h', /NGINX_VERSION +"(.+)"/],
        code: 'src/**/*.c',
      },
      pcre2,
      zlib,
    ],
    assets: built('nginx.wasm'),
    example: "{ site: { 'index.html': 'Hello' } }",
  },
  memcached: {
    upstreams: [
      {
        ...{ title: 'memcached', source: 'memcached', license: 'BSD-3-Clause' },
        texts: ['COPYING', 'LICENSE.bipbuffer'],
        version: ['version.m4', /\[([\d.]+)\]/],
        code: '*.{c,h}',
      },
      libevent,
    ],
    assets: built('memcached.wasm'),
    example: '{ memoryMiB: 16 }',
  },
  mosquitto: {
    upstreams: [
      {
        ...{ title: 'Mosquitto', source: 'mosquitto', license: '(EPL-2.0 OR BSD-3-Clause)' },
        texts: ['LICENSE.txt', 'NOTICE.md', 'edl-v10', 'epl-v20'],
        version: ['config.mk', /^VERSION=(.+)/m],
        code: '{src,lib,deps}/*.{c,h}',
      },
    ],
    assets: built('mosquitto.wasm'),
    example: "{ disk: 'broker' }",
  },
  haproxy: {
    upstreams: [
      {
        ...{
          title: 'HAProxy',
          source: 'haproxy',
          license: 'GPL-2.0-or-later AND LGPL-2.1-or-later',
        },
        texts: ['LICENSE', 'doc/gpl.txt', 'doc/lgpl.txt'],
        version: ['VERSION', /(.+)/],
        code: '{src/*.c,include/import/*.h}',
      },
    ],
    assets: built('haproxy.wasm'),
    example:
      "{ config: 'listen web\\n  mode http\\n  bind :80\\n  http-request return status 204' }",
  },
  lighttpd: {
    upstreams: [
      {
        ...{ title: 'lighttpd', source: 'lighttpd', license: 'BSD-3-Clause', texts: ['COPYING'] },
        version: ['configure.ac', /AC_INIT\(\[lighttpd\], ?\[(.+?)\]/],
        code: 'src/**/*.{c,h}',
      },
      pcre2,
    ],
    assets: built('lighttpd.wasm'),
    example: "{ site: { 'index.html': 'Hello' } }",
  },
  dnsmasq: {
    upstreams: [
      {
        ...{ title: 'dnsmasq', source: 'dnsmasq', license: '(GPL-2.0-only OR GPL-3.0-only)' },
        texts: ['COPYING', 'COPYING-v3'],
        version: ['CHANGELOG', /^version (\S+)/m],
        code: 'src/*.c',
      },
    ],
    assets: built('dnsmasq.wasm'),
    example: "{ hosts: { 'db.test': '192.0.2.1' } }",
  },
};
