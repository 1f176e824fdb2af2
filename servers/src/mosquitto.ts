import { optional, string } from '../../shim/src/json.ts';
import { launch } from './launch.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions } from './read-options.ts';
import type { Server } from './server.ts';
import { absolute, Storage } from './storage.ts';
import { textOf } from './text.ts';

export type { Server, ServerOptions };

/** The options of Mosquitto. With a named disk, `stop()` saves retained messages and sessions. */
export interface MosquittoOptions extends ServerOptions {
  /** More lines of `mosquitto.conf`. Clients need no password, unless these set up authentication. */
  readonly config?: string;
}

/** With any of these settings, Mosquitto's own default applies, which refuses anonymous clients. */
const SECURITY = /^(password_file|psk_file|(auth_|global_)?plugin|per_listener_settings)$/;

type Setting = readonly [name: string, value: string];

/** Starts the MQTT broker Mosquitto, and resolves when it listens. */
export async function start(options: MosquittoOptions = {}): Promise<Server> {
  checkOptions(options, { config: optional(string) });
  const { port = 1883 } = options;
  const storage = new Storage(options);
  const { settings, isComplete } = settingsOf(options, storage);
  const setting = (name: string): string | undefined =>
    settings.findLast(([key]) => key === name)?.[1];
  const listens = settings.some(([key, value]) => key === 'listener' && parseInt(value) === port);
  const isOpen = isComplete && !settings.some(([key]) => SECURITY.test(key));
  const file = setting('persistence_file');
  const chosen = setting('persistence_location') ?? /^\/.*(?=\/)|^\//.exec(file ?? '')?.[0];
  const directory = chosen ?? storage.persistentDirectories[0];
  const persists = directory !== undefined && storage.isPersistent(directory);
  const config = [
    ...(listens ? [] : [`listener ${port}`]),
    ...(isOpen ? ['allow_anonymous true'] : []),
    `persistence ${persists}`,
    ...(persists && chosen === undefined && directory !== '/'
      ? [`persistence_location ${directory}`]
      : []),
    `${options.config ?? ''}\n`,
  ].join('\n');
  return await launch(
    {
      title: 'Mosquitto',
      program: new URL('./mosquitto.wasm', import.meta.url),
      args: ['-c', '/etc/mosquitto.conf'],
      files: {
        '/etc/mosquitto.conf': config,
        // Mosquitto does not create it, and notices that only when it saves.
        ...(persists && absolute(directory) !== '/' && { [`${absolute(directory)}/`]: '' }),
      },
      port,
      shutdown: 'SIGTERM',
      saveFailure: /Saving in-memory database.*\n.*Error/,
      url: (authority) => `mqtt://${authority}`,
    },
    options,
  );
}

function parse(config: string): Setting[] {
  return Array.from(config.matchAll(/^[ \t]*(\w+)[ \t]+(.*)$/gm), ([, name = '', value = '']) => [
    name,
    value.trim(),
  ]);
}

/**
 * The user's settings, with those in the files that `include_dir` and `-c` name. They are complete unless
 * such a file may be on a disk or in an archive.
 */
function settingsOf(
  { config = '', args = [] }: MosquittoOptions,
  storage: Storage,
): { settings: Setting[]; isComplete: boolean } {
  const settings: Setting[] = [];
  let isComplete = true;
  const read = (path: string): string[] => {
    const texts = storage.given(path).map(textOf);
    isComplete &&= storage.isInMemory(path) || texts.length > 0;
    return texts;
  };
  const files = args.filter((_, index) => ['-c', '--config-file'].includes(args[index - 1] ?? ''));
  for (const setting of [config, ...files.flatMap(read)].flatMap(parse)) {
    const [name, value] = setting;
    settings.push(setting, ...(name === 'include_dir' ? read(value).flatMap(parse) : []));
  }
  return { settings, isComplete };
}
