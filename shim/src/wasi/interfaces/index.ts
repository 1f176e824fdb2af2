/** The layer for components with WIT interfaces of their own. */
import {
  liftPassed,
  lowerArguments,
  type CoreValue,
  type Side,
  type Value,
} from '../../abi/canonical.ts';
import type { FunctionType, HostResource, ValueType } from '../../abi/component-types.ts';
import { Trap } from '../../abi/errors.ts';
import type { Guest } from '../../abi/guest.ts';
import { noOptions, type LiftedFunction } from '../../abi/link.ts';
import type { Lower } from '../../abi/trampolines.ts';
import {
  LINK_ID,
  offerBuffer,
  type CallMessage,
  type InterfacesDescription,
  type PostCall,
} from './calls.ts';
import type { Clock } from '../../host/clock.ts';
import type { ComponentInstance, Page } from '../command/component-instance.ts';
import type { InstanceImports } from '../processes/image.ts';
import type { ImportKernel, OwnImports } from '../processes/own-imports.ts';
import { ProgramError, type ComponentProgram } from '../program.ts';
import type { ClosedFiles } from '../filesystem/closed-files.ts';
import type { OutputSink } from '../standard-streams.ts';
import { LibraryCrash } from './crash.ts';
import { describeInterfaces } from './description.ts';
import { lowerDrop, lowerImport } from './imports.ts';
import { ProcessImports } from './process-imports.ts';

/** The worker's messages to and from its page. */
export interface PageChannel {
  describe(description: InterfacesDescription): void;
  readonly post: PostCall;
  onmessage?: (message: CallMessage) => void;
  /** Has an idle library write back its mappings and take its signals. One that is in a call does that by itself. */
  catchUp?: () => Promise<void>;
}

/** What the calls need of their node. */
export interface LinkedNode {
  readonly clock: Clock;
  readonly stderr: OutputSink;
  readonly closedFiles: ClosedFiles | undefined;
}

type Request =
  | Extract<CallMessage, { type: 'call' | 'drop' }>
  | { readonly type: 'catch-up'; readonly done?: () => void };
type Export = (args: readonly Value[]) => Promise<[result: Value | undefined, Transferable[]]>;

/** As in the kernel: how soon stores to a mapping are written back, and the part of the time that this may take. */
const SHORTEST_PAUSE_MS = 20;
const PAUSE_PER_WORK = 20;

const destructorType: FunctionType = {
  kind: 'function',
  params: [{ kind: 'u32' }],
  result: undefined,
};

/**
 * Has the page check a program's imports, before any of its code runs.
 *
 * @throws ProgramError if the page lacks one, and the signal's reason after an abort.
 */
export async function linkWithPage(
  program: ComponentProgram,
  channel: PageChannel,
  node: LinkedNode,
  signal: AbortSignal,
): Promise<Page> {
  const description = describeInterfaces(program.own, program.run === undefined);
  const link = new PageLink(program, channel, node);
  const answer = link.answerTo(LINK_ID).catch((error: unknown) => {
    throw error instanceof Trap ? new ProgramError(error.reason) : error;
  });
  channel.describe(description);
  await new Promise((resolve, reject) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => reject(signal.reason as Error));
    answer.then(resolve, reject);
  });
  return link;
}

class PageLink implements Page {
  readonly crash: LibraryCrash | undefined;
  readonly #closedFiles: ClosedFiles | undefined;
  readonly #own: ComponentProgram['own'];
  readonly #post: PostCall;
  /** The program's calls that wait for the page, by id. */
  readonly #answers = new Map<number, PromiseWithResolvers<Value | undefined>>();
  #lastId = LINK_ID;
  #requests: Request[] = [];
  #onrequest: (() => void) | undefined;
  /** The id of the page's call that is running, or 0. */
  #running = 0;
  #component: ComponentInstance | undefined;
  /** The buffers of the lists that were lifted for the next message. */
  readonly #transfer: Transferable[] = [];
  readonly #clock: Clock;
  #pauseMs = SHORTEST_PAUSE_MS;
  #isCatchUpDue = false;

  constructor({ own, run }: ComponentProgram, channel: PageChannel, node: LinkedNode) {
    this.crash = run === undefined ? new LibraryCrash(node.clock, node.stderr) : undefined;
    this.#closedFiles = node.closedFiles;
    this.#clock = node.clock;
    this.#own = own;
    this.#post = channel.post;
    channel.onmessage = (message) => this.#receive(message);
    channel.catchUp = () =>
      new Promise((done) =>
        this.#component && this.#running === 0 ? this.#add({ type: 'catch-up', done }) : done(),
      );
  }

  /** Rejects with a Trap if the page throws. */
  answerTo(id: number): Promise<Value | undefined> {
    const answer = Promise.withResolvers<Value | undefined>();
    this.#answers.set(id, answer);
    return answer.promise;
  }

  lowerImport(name: string, type: FunctionType, side: Side, guest: Guest): Lower {
    return lowerImport(type, this.#withTypedArrays(side), guest, this.#callerOf(name));
  }

  #callerOf(name: string): (args: readonly Value[]) => Promise<Value | undefined> {
    const index = [...this.#own.imports.keys()].indexOf(name);
    return (args) => {
      const id = ++this.#lastId;
      const parent = this.#component?.isOnOtherThread === true ? 0 : this.#running;
      this.#post({ type: 'call', id, index, args, parent }, this.#transfer.splice(0));
      return this.answerTo(id);
    };
  }

  serveProcesses(imports: OwnImports, kernel: ImportKernel): () => InstanceImports {
    const served = new ProcessImports(kernel, {
      callerOf: (name) => this.#callerOf(name),
      withTypedArrays: (side) => this.#withTypedArrays(side),
      drop: (resource, value) => this.#post({ type: 'drop', resource, value }),
    });
    return () => served.forInstance(imports);
  }

  lowerDrop(resource: HostResource, side: Side, guest: Guest): Lower {
    return lowerDrop(resource, side, guest, (value) =>
      this.#post({ type: 'drop', resource: resource.id ?? 0, value }),
    );
  }

  async serve(component: ComponentInstance): Promise<never> {
    this.#component = component;
    const exports = Array.from(this.#own.exports.values(), (each) => this.#export(component, each));
    const destructors = new Map<number, Export>();
    for (const { id, destructor: core, component: owner } of this.#own.resources.values()) {
      if (core === undefined) continue;
      const lifted = { core, type: destructorType, component: owner, options: noOptions };
      destructors.set(id, this.#export(component, { kind: 'lifted', ...lifted }));
    }
    for (;;) {
      if (this.#requests.length === 0) await new Promise<void>((wake) => (this.#onrequest = wake));
      const requests = this.#requests;
      this.#requests = [];
      for (const request of requests) {
        if (request.type === 'catch-up') {
          await this.#catchUp(component);
          request.done?.();
          continue;
        }
        if (request.type === 'drop') {
          await destructors.get(request.resource)?.([request.value]);
        } else {
          const { id, index, args } = request;
          this.#running = id;
          const [value, transfer] = (await exports[index]?.(args)) ?? [];
          this.#running = 0;
          this.#post({ type: 'return', id, value }, transfer);
        }
        if (component.betweenCalls.length > 0) this.#scheduleCatchUp();
      }
    }
  }

  #scheduleCatchUp(): void {
    if (this.#isCatchUpDue) return;
    this.#isCatchUpDue = true;
    this.#clock.after(this.#pauseMs, () => {
      this.#isCatchUpDue = false;
      this.#add({ type: 'catch-up' });
    });
  }

  async #catchUp(component: ComponentInstance): Promise<void> {
    const start = this.#clock.now();
    for (const enter of component.betweenCalls) {
      while (component.isOnOtherThread) await Promise.resolve();
      await enter();
    }
    this.#pauseMs = Math.max(SHORTEST_PAUSE_MS, (this.#clock.now() - start) * PAUSE_PER_WORK);
  }

  #add(request: Request): void {
    this.#requests.push(request);
    this.#onrequest?.();
    this.#onrequest = undefined;
  }

  #receive(message: CallMessage): void {
    if (message.type === 'call' || message.type === 'drop') {
      this.#add(message);
      return;
    }
    const answer = this.#answers.get(message.id);
    this.#answers.delete(message.id);
    if (message.type === 'return') answer?.resolve(message.value);
    else answer?.reject(new Trap(message.problem));
  }

  #withTypedArrays(side: Side): Side {
    return { ...side, onTypedArray: (list) => offerBuffer(list, this.#transfer) };
  }

  #export(component: ComponentInstance, lifted: LiftedFunction): Export {
    const { side: plain, call, postReturn } = component.entrancesOf(lifted);
    const side = this.#withTypedArrays(plain);
    const { result } = lifted.type;
    const params: ValueType = { kind: 'record', fields: lifted.type.params };
    // A thread that is moving to another stack counts as running, for a few microtasks.
    const isAway = (): boolean => component.isOnOtherThread;
    return async (args) => {
      const writing = this.#closedFiles?.beforeCall(lifted);
      if (writing !== undefined) await writing;
      while (isAway()) await Promise.resolve();
      this.crash?.stderr.clear();
      side.memory.renew();
      const flat = lowerArguments(side, params, args);
      const loans = side.handles.takeLoans();
      // cast: the function has the core type that its component type prescribes.
      const returned = (await call(...flat)) as CoreValue;
      if (loans.some(({ isOver }) => !isOver))
        throw new Trap('a borrowed resource was not dropped before the call returned');
      side.memory.renew();
      const value = result && liftPassed(side, result, [returned], 1);
      const transfer = this.#transfer.splice(0);
      if (postReturn !== undefined) {
        while (isAway()) await Promise.resolve();
        await postReturn(returned);
      }
      return [value, transfer];
    };
  }
}
