import { byId, createButton, part } from '../part.ts';
import { stories, tellWhenWell, type Stage, type Step } from './stories.ts';

/** Tells a story step by step, while the cluster does what it says. */
export class Storyteller {
  readonly #element: HTMLElement;
  readonly #list: HTMLElement;
  readonly #stage: Stage;
  #steps: Generator<Step, void> | undefined;
  #step: Step | undefined;
  /** Whether nobody has to press the button any more, and the story waits for the cluster. */
  #waits = false;

  /**
   * @param list - where the stories are offered
   * @param element - where one is told
   */
  constructor(list: HTMLElement, element: HTMLElement, stage: Stage) {
    this.#list = list;
    this.#element = element;
    this.#stage = stage;
    for (const { name, title } of stories) {
      const button = createButton(title, () => this.begin(name));
      button.dataset['story'] = name;
      list.append(button);
    }
    this.#part('next', HTMLButtonElement).onclick = () => void this.#act();
    this.#part('end', HTMLButtonElement).onclick = () => this.#end();
  }

  /** Begins a story. */
  begin(name: string): void {
    const story = stories.find((each) => each.name === name);
    if (story === undefined) return;
    this.#steps = tellWhenWell(story, this.#stage);
    this.#mark(name);
    this.#element.hidden = false;
    this.#part('title', HTMLElement).textContent = story.title;
    this.#goOn();
    // The story's panel may have pushed the nodes out of the window.
    byId('cluster').scrollIntoView({ block: 'nearest' });
  }

  /** Goes on when the cluster has done what it was to do. */
  follow(): void {
    if (!this.#waits || this.#step?.until?.() === false) return;
    this.#goOn();
  }

  #goOn(): void {
    this.#waits = false;
    const next = this.#steps?.next();
    if (next?.done !== false) return;
    const step = next.value;
    this.#step = step;
    this.#waits = step.button === undefined;
    this.#part('text', HTMLElement).textContent = step.text;
    const button = this.#part('next', HTMLButtonElement);
    button.hidden = step.button === undefined;
    button.disabled = false;
    button.textContent = step.button ?? '';
    this.#part('end', HTMLButtonElement).textContent =
      step.until === undefined ? 'Done' : 'End the story';
  }

  async #act(): Promise<void> {
    this.#part('next', HTMLButtonElement).disabled = true;
    const step = this.#step;
    const hasActed = await step?.act?.();
    // Another story may have begun meanwhile.
    if (this.#step !== step) return;
    this.#waits = true;
    if (hasActed === false) {
      this.#part('text', HTMLElement).textContent =
        'This story needs a node that is running in another tab. Close that tab.';
    }
  }

  #end(): void {
    this.#steps = undefined;
    this.#waits = false;
    this.#element.hidden = true;
    this.#mark('');
  }

  #mark(name: string): void {
    for (const button of this.#list.children) {
      const isTold = button.getAttribute('data-story') === name;
      if (isTold) button.setAttribute('aria-current', 'true');
      else button.removeAttribute('aria-current');
    }
  }

  #part<T extends HTMLElement>(name: string, type: new () => T): T {
    return part(this.#element, `[data-part="${name}"]`, type);
  }
}
