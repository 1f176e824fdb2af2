/**
 * The messages between the tabs of a service, on the BroadcastChannel that has the name of its lock.
 *
 * A tab that joins sends `hello`, and the running tab answers with `backlog` and `state`. That tab sends `state` again
 * at each change, `output` as it comes, and `ended` if the service exits. A `call` names a term, and no other term
 * answers it. No message reports the end of a term: its lock does.
 *
 * Tabs of different releases meet here. The views, methods, notes, digests and default addresses belong to the
 * format too, and an incompatible change needs a new version. The names of the services' locks never change.
 */
import type { ExitStatus } from '../page/spawn.ts';
import { messageOf } from '../thrown.ts';
import type { Chunk } from './service.ts';

/** Each message has it as `version`. Every version keeps that member, and answers `hello` with `state`. */
export const VERSION = 1;

/** What the running tab announces. */
export interface State<View> {
  readonly type: 'state';
  readonly term: string;
  readonly contract: Readonly<Record<string, string>>;
  readonly settings: string;
  readonly life: string;
  readonly notes: readonly string[];
  readonly isReady: boolean;
  readonly view: View | undefined;
}

/** An error's name, message and own members. Cloning the error would lose its `code`. */
type Failure = Readonly<Record<string, unknown>>;

/** A request to the running tab. Without a method, it asks only for an answer. */
export interface Call {
  readonly type: 'call';
  readonly term: string;
  readonly id: string;
  readonly method: string | undefined;
  readonly args: readonly unknown[];
}

/** Any message. */
export type Message<View> =
  | { readonly type: 'hello'; readonly member: string; readonly wantsBacklog: boolean }
  | State<View>
  | { readonly type: 'backlog'; readonly member: string; readonly chunks: [string, Chunk][] }
  | { readonly type: 'output'; readonly stream: string; readonly chunk: Chunk }
  | Call
  | {
      readonly type: 'answer';
      readonly id: string;
      readonly value?: unknown;
      readonly failure?: Failure;
    }
  | { readonly type: 'ended'; readonly life: string; readonly exit: ExitStatus };

/** Describes an error for another tab. */
export function failureOf(error: unknown): Failure {
  const members = Object.entries(error ?? {}).filter(([key]) =>
    ['code', 'path', 'summary'].includes(key),
  );
  const name = error instanceof TypeError ? 'TypeError' : 'Error';
  return { ...Object.fromEntries(members), name, message: messageOf(error) };
}

/** Makes such an error again. */
export function errorOf({ name, message, ...members }: Failure): Error {
  return Object.assign(new (name === 'TypeError' ? TypeError : Error)(String(message)), members);
}

/** Makes an error with a code. */
export function coded(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}
