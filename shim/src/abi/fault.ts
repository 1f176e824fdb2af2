/** The memory errors that programs with `-fsimulation` find. sdk/kernel/gate/faults.h is the other end. */

const signalNames: Readonly<Record<number, string>> = { 6: 'SIGABRT', 7: 'SIGBUS', 11: 'SIGSEGV' };

/** Describes the memory error for which an instance has just trapped, if that is the cause. */
export function takeFault({
  'backtab:fault': take,
  memory,
}: WebAssembly.Exports): string | undefined {
  // cast: the export takes nothing and returns an address.
  const place = typeof take === 'function' ? (take as () => number)() >>> 0 : 0;
  if (place === 0 || !(memory instanceof WebAssembly.Memory)) return undefined;
  const [signal = 0, , text, address = 0] = new Uint32Array(memory.buffer, place, 4);
  const bytes = new Uint8Array(memory.buffer, text);
  const error = new TextDecoder().decode(bytes.subarray(0, bytes.indexOf(0)));
  return `${signalNames[signal]}: ${error} (address 0x${address.toString(16)})`;
}

/** Whether the message of a trap is one of {@link takeFault}. */
export const isFault = (message: string): boolean => /\bSIG[A-Z]+: .* \(address 0x/.test(message);
