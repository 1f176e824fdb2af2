import { createButton } from '../part.ts';
import { lastAt, type Event } from './history.ts';

/** What happens to a cluster, in plain words; what is still to come is dimmed. */
export class EventList {
  readonly #element: HTMLElement;
  readonly #seek: (timeUs: number) => void;
  readonly #formatTime: (timeUs: number) => string;
  /** The events that are listed. */
  #listed: Event[] = [];
  #now = -1;
  /** The only one that Tab stops at; arrow keys lead from there to the others. */
  #tabStop: HTMLButtonElement | null = null;

  /** `seek` goes to the time of an event. */
  constructor(
    element: HTMLElement,
    seek: (timeUs: number) => void,
    formatTime: (timeUs: number) => string,
  ) {
    this.#element = element;
    this.#seek = seek;
    this.#formatTime = formatTime;
    element.onkeydown = (event) => this.#move(event);
  }

  /** Forgets the events of a run that is shown no more. */
  clear(): void {
    this.#listed = [];
    this.#now = -1;
    this.#element.replaceChildren();
  }

  /** Shows the events of a run, and how far things are at a time. */
  follow(events: readonly Event[], timeUs: number): void {
    this.#list(events);
    const now = lastAt(events, timeUs);
    if (now === this.#now) return;
    const [first, last] = [Math.min(now, this.#now), Math.max(now, this.#now)];
    for (let index = first + 1; index <= last; index++) {
      this.#element.children[index]?.classList.toggle('future', index > now);
    }
    this.#element.children[this.#now]?.removeAttribute('aria-current');
    this.#now = now;
    const item = this.#element.children[now];
    item?.setAttribute('aria-current', 'time');
    if (!this.#element.contains(document.activeElement)) this.#stopAt(item);
    if (item instanceof HTMLElement) {
      // scrollIntoView would move the page too.
      this.#element.scrollTop = item.offsetTop - this.#element.clientHeight / 2;
    } else {
      this.#element.scrollTop = 0;
    }
  }

  /** Moves the focus up or down. */
  #move(event: KeyboardEvent): void {
    const way =
      event.key === 'ArrowDown' ? 'next' : event.key === 'ArrowUp' ? 'previous' : undefined;
    const item = document.activeElement?.closest('li');
    if (way === undefined || item?.parentElement !== this.#element) return;
    // It would scroll the list, too, or go through the whole run in the simulator.
    event.preventDefault();
    event.stopPropagation();
    this.#stopAt(item[`${way}ElementSibling`]);
    this.#tabStop?.focus();
  }

  /** Makes an event the one that Tab stops at. */
  #stopAt(item: Element | null | undefined): void {
    const button = item?.querySelector('button') ?? this.#tabStop;
    if (this.#tabStop !== null) this.#tabStop.tabIndex = -1;
    if (button !== null) button.tabIndex = 0;
    this.#tabStop = button;
  }

  /** Brings the list up to date: old events may have gone, and new ones come near the end. */
  #list(events: readonly Event[]): void {
    while (this.#listed[0] !== undefined && this.#listed[0] !== events[0]) {
      this.#listed.shift();
      this.#element.firstElementChild?.remove();
      this.#now--;
    }
    const isNew = events.length - this.#listed.length;
    if (isNew === 0) return;
    let same = this.#listed.length;
    while (same > 0 && this.#listed[same - 1] !== events[same - 1]) same--;
    const items = events.slice(same).map((event) => this.#itemFor(event));
    for (const child of [...this.#element.children].slice(same)) child.remove();
    this.#element.append(...items);
    this.#listed = [...events];
    this.#now = Math.min(this.#now, same - 1);
    if (this.#tabStop?.isConnected !== true) this.#stopAt(this.#element.firstElementChild);
  }

  #itemFor({ timeUs, kind, text, line }: Event): HTMLLIElement {
    const item = document.createElement('li');
    item.className = `${kind} future`;
    const button = createButton(text, () => this.#seek(timeUs));
    const time = document.createElement('time');
    time.textContent = this.#formatTime(timeUs);
    button.prepend(time);
    button.title = line;
    button.tabIndex = -1;
    item.append(button);
    return item;
  }
}
