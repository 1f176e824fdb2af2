import { Faults, type StoreFaults } from '../../../shim/src/index.ts';
import { Links, waysOf } from '../cluster/links.ts';
import { applyOnChange } from '../fault-control.ts';
import { part } from '../part.ts';

const diskFaults: Readonly<Record<string, StoreFaults>> = {
  healthy: {},
  'slow (500 ms)': { latency: 500 },
  hanging: { hang: true },
  full: { capacity: 0 },
  'failing (EIO)': { commitError: 1 },
};

function labelled(...contents: (string | HTMLElement)[]): HTMLElement {
  const label = document.createElement('label');
  label.append(...contents);
  return label;
}

/** Injects faults into the links between nodes and into their disks, which have the nodes' names. */
export class FaultPanel {
  readonly #form: HTMLFormElement;
  readonly #part: (name: string) => HTMLElement;
  readonly #delay: HTMLSelectElement;
  readonly #faults: Faults;

  constructor(form: HTMLFormElement, network: string) {
    this.#form = form;
    this.#part = (name) => part(form, `[data-part="${name}"]`, HTMLElement);
    this.#delay = part(form, 'select[data-part="delay"]', HTMLSelectElement);
    this.#faults = new Faults(network);
  }

  /** Heals everything, and shows the controls for these nodes. */
  async show(names: readonly string[]): Promise<void> {
    const ids = [...names.keys()];
    const nameOf = (id: number): string => names[id] ?? '';
    const links = new Links(this.#faults, 0, () => undefined, nameOf);
    const pairs = ids.flatMap((a) => ids.filter((b) => a < b).map((b) => [a, b] as const));
    const cuts = pairs.map(([a, b]) => {
      const box = document.createElement('input');
      box.type = 'checkbox';
      applyOnChange(box, () => links.set(waysOf(a, [b]), box.checked));
      return labelled(box, ` ${nameOf(a)} – ${nameOf(b)}`);
    });
    const disks = names.map((name) => {
      const choice = document.createElement('select');
      choice.append(...Object.keys(diskFaults).map((fault) => new Option(fault)));
      applyOnChange(choice, () => this.#faults.disk(name, diskFaults[choice.value] ?? {}));
      return labelled(`${name} `, choice);
    });
    this.#part('cuts').replaceChildren(...cuts);
    this.#part('disks').replaceChildren(...disks);
    this.#part('links').hidden = pairs.length === 0;
    this.#delay.value = '0';
    applyOnChange(this.#delay, () => links.slow(ids, Number(this.#delay.value)));
    this.#form.onreset = () =>
      void Promise.all([links.slow(ids, 0), links.mend(), this.#faults.heal()]);
    await this.#faults.heal();
  }
}
