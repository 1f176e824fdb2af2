/**
 * Reads a number in LEB128, the variable-length encoding of WebAssembly and DWARF.
 *
 * @throws RangeError if it has more than `maxBytes` bytes
 */
export function readLeb128(source: { byte(): number }, maxBytes: number, isSigned = false): number {
  let value = 0;
  for (let count = 0, weight = 1; count < maxBytes; count++, weight *= 128) {
    const byte = source.byte();
    value += (byte & 0x7f) * weight;
    if (byte < 0x80) return isSigned && byte >= 0x40 ? value - weight * 128 : value;
  }
  throw new RangeError('a number is too long');
}
