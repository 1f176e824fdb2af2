/** Lets the supervisor use a {@link NativeProcess}. builder/build-runner/remote-process.ts is the other end. */
import type { NativeAnswer, NativeRequest } from '../common/protocol.ts';
import { messageOf } from '../thrown.ts';
import type { NativeProcess } from '../wasi/exec/native-process.ts';

/** @returns a port that takes requests, and closes when the process has ended */
export function serveNativeProcess(native: NativeProcess, ended: AbortSignal): MessagePort {
  const { port1: port, port2 } = new MessageChannel();
  const answer = (message: NativeAnswer): void => port.postMessage(message);
  port.onmessage = ({ data: { id, name, args } }: MessageEvent<NativeRequest>) => {
    // cast: the arguments are those of the named operation.
    (native[name] as (...given: unknown[]) => Promise<unknown>)(...args).then(
      (result) => answer({ id, result }),
      (error: unknown) => answer({ id, problem: messageOf(error) }),
    );
  };
  ended.addEventListener('abort', () => port.close());
  return port2;
}
