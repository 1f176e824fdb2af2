import { bytesOfId } from '../frame.ts';

interface Entry<Receiver> {
  readonly token: DataView;
  readonly receiver: Receiver;
}

/** Few enough bits for an engine's small integers. Tokens are random. */
const keyOf = (view: DataView, at: number): number => view.getInt32(at, true) >> 2;

/** Finds what belongs to a connection by the bytes of its token, without making a text of each. */
export class Receivers<Receiver> {
  readonly #entries = new Map<number, readonly Entry<Receiver>[]>();

  /** Of several receivers for one token, the latest counts. @returns what removes it */
  add(token: string, receiver: Receiver): () => void {
    const entry = { token: new DataView(bytesOfId(token).buffer), receiver };
    const key = keyOf(entry.token, 0);
    this.#entries.set(key, [entry, ...(this.#entries.get(key) ?? [])]);
    return () => {
      const others = this.#entries.get(key)?.filter((each) => each !== entry) ?? [];
      if (others.length === 0) this.#entries.delete(key);
      else this.#entries.set(key, others);
    };
  }

  /** @param at - where the token is in `view` */
  find(view: DataView, at: number): Receiver | undefined {
    for (const { token, receiver } of this.#entries.get(keyOf(view, at)) ?? []) {
      let same = 0;
      while (same < 16 && token.getInt32(same) === view.getInt32(at + same)) same += 4;
      if (same === 16) return receiver;
    }
    return undefined;
  }
}
