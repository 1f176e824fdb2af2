/** Reads DNS queries and writes their responses (RFC 1035), with EDNS (RFC 6891). */

/** Types of records and of questions. */
export const Type = { A: 1, SOA: 6, PTR: 12, AAAA: 28, OPT: 41, IXFR: 251, AXFR: 252, ANY: 255 };

/** Response codes. */
export const Rcode = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  BADVERS: 16,
};

const HEADER_BYTES = 12;
const MAX_NAME_BYTES = 255;
const MAX_LABEL_BYTES = 63;
/** The first byte of a compression pointer has these bits. */
const POINTER = 0xc0;
const CLASS_IN = 1;
const CLASS_ANY = 255;
/** The size of datagrams that a response advertises. */
const EDNS_PAYLOAD_BYTES = 1232;

// The flags of the header, and that of the OPT record.
const [QR, OPCODE, AA, RD, RA, CD] = [0x8000, 0x7800, 0x400, 0x100, 0x80, 0x10];
const DO = 0x8000;

/** A query, as far as it could be read. */
export interface Query {
  readonly id: number;
  readonly flags: number;
  /** The labels of the name, with one character for each byte. */
  labels: readonly string[];
  type: number;
  /** The question's bytes, which the response repeats: resolvers compare even their case. */
  question?: readonly number[];
  /** The flags of its OPT record, if it has one. */
  ednsFlags?: number;
  /** The response code, if the query cannot be answered. */
  error?: number;
}

/** A record of the class IN. Its TTL is 0, because nodes come and go. */
export interface ResourceRecord {
  readonly type: number;
  readonly data: readonly number[];
}

/** What a response says. */
export interface Answer {
  readonly rcode: number;
  /** The records of the question's name. */
  readonly records?: readonly ResourceRecord[];
  /** The SOA record of the root, which a negative answer carries (RFC 2308). */
  readonly authority?: ResourceRecord;
  /** Whether the name belongs to other servers, which may have more records. */
  readonly isOutside?: boolean;
}

/** Throws a RangeError for what is malformed, as a DataView does beyond its end. */
class Reader {
  offset = 0;
  readonly #view: DataView;

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.#view = new DataView(buffer, byteOffset, length);
  }

  byte(): number {
    return this.#view.getUint8(this.offset++);
  }

  word(): number {
    return (this.byte() << 8) | this.byte();
  }

  skip(count: number): void {
    this.offset += count;
    if (this.offset > this.#view.byteLength) throw new RangeError('the message is cut off');
  }

  /** The labels of a name, or undefined if it ends with a pointer, which is not followed. */
  name(): string[] | undefined {
    const start = this.offset;
    const labels: string[] = [];
    for (let size = this.byte(); size > 0; size = this.byte()) {
      if (size >= POINTER) return void this.byte();
      if (size > MAX_LABEL_BYTES || this.offset + size - start >= MAX_NAME_BYTES) {
        throw new RangeError('the name is too long');
      }
      labels.push(String.fromCharCode(...Array.from({ length: size }, () => this.byte())));
    }
    return labels;
  }
}

/** Reads a query. Returns undefined for a message that gets no response, such as a response. */
export function readQuery(bytes: Uint8Array): Query | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  const reader = new Reader(bytes);
  const query: Query = { id: reader.word(), flags: reader.word(), labels: [], type: 0 };
  if (query.flags & QR) return undefined;
  try {
    readSections(reader, bytes, query);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    query.error = Rcode.FORMERR;
  }
  if (query.flags & OPCODE) query.error = Rcode.NOTIMP;
  return query;
}

function readSections(reader: Reader, bytes: Uint8Array, query: Query): void {
  const questions = reader.word();
  const records = reader.word() + reader.word() + reader.word();
  for (let i = 0; i < questions; i++) {
    const [labels, type, recordClass] = [reader.name(), reader.word(), reader.word()];
    // The only name of a query has nothing to point to.
    if (questions > 1 || labels === undefined) continue;
    query.labels = labels;
    query.type = type;
    query.question = [...bytes.subarray(HEADER_BYTES, reader.offset)];
    const isServed = recordClass === CLASS_IN || recordClass === CLASS_ANY;
    if (!isServed || type === Type.AXFR || type === Type.IXFR) query.error = Rcode.REFUSED;
  }
  if (query.question === undefined) query.error = Rcode.FORMERR;
  for (let i = 0; i < records; i++) {
    const [owner, type] = [reader.name(), reader.word()];
    // The class and the first byte of the TTL.
    reader.skip(3);
    const [version, flags] = [reader.byte(), reader.word()];
    if (type === Type.OPT) {
      const isValid = owner?.length === 0 && query.ednsFlags === undefined;
      query.ednsFlags = flags;
      if (!isValid) throw new RangeError('the OPT record is invalid');
      if (version > 0) query.error = Rcode.BADVERS;
    }
    // A server may ignore all options, such as cookies.
    reader.skip(reader.word());
  }
}

/** The bytes of numbers with 16 bits each. */
export function words(...values: readonly number[]): number[] {
  return values.flatMap((value) => [value >> 8, value & 0xff]);
}

/** The bytes of a name with ASCII labels. */
export function nameBytes(...labels: readonly string[]): number[] {
  const bytes = labels.flatMap((label) => [label.length, ...new TextEncoder().encode(label)]);
  return [...bytes, 0];
}

/** Writes a response. With the few records that a name has, it fits into 512 bytes. */
export function writeResponse(
  { id, flags, question, ednsFlags }: Query,
  { rcode, records = [], authority, isOutside }: Answer,
): Uint8Array {
  const isAuthoritative = !isOutside && (rcode === Rcode.NOERROR || rcode === Rcode.NXDOMAIN);
  const echoed = flags & (OPCODE | RD | CD);
  const hasEdns = ednsFlags !== undefined;
  const record = (owner: readonly number[], { type, data }: ResourceRecord): number[] => [
    ...owner,
    ...words(type, CLASS_IN, 0, 0, data.length),
    ...data,
  ];
  return Uint8Array.from([
    ...words(id, QR | echoed | (isAuthoritative ? AA : 0) | RA | (rcode & 0xf)),
    ...words(question ? 1 : 0, records.length, authority ? 1 : 0, hasEdns ? 1 : 0),
    ...(question ?? []),
    ...records.flatMap((each) => record([POINTER, HEADER_BYTES], each)),
    ...(authority ? record(nameBytes(), authority) : []),
    ...(hasEdns
      ? [0, ...words(Type.OPT, EDNS_PAYLOAD_BYTES), rcode >> 4, 0, ...words(ednsFlags & DO, 0)]
      : []),
  ]);
}
