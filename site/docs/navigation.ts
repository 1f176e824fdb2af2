/** The script of a docs page: it shows the reader's place in the sidebar and in the outline. */
import { part } from '../src/part.ts';

/** A section is the current one when its heading is above this line of the window. */
const READING_LINE_PX = 100;

/** Opens a list where docs.css gives it a column. Elsewhere it would push the text off the screen. */
function openWhen(query: string, list: HTMLDetailsElement): void {
  const wide = matchMedia(query);
  list.open = wide.matches;
  wide.onchange = () => (list.open = wide.matches);
}

/** Scrolls a column to its current link. `scrollIntoView` would scroll the page too. */
function revealCurrent(column: HTMLElement): void {
  const link = column.querySelector('[aria-current]')?.getBoundingClientRect();
  const { top, bottom, height } = column.getBoundingClientRect();
  if (link !== undefined && (link.top < top || link.bottom > bottom))
    column.scrollTop += link.top - top - height / 2;
}

function markSection(outline: HTMLElement): void {
  const links = [...outline.querySelectorAll('a')];
  const topOf = ({ hash }: HTMLAnchorElement): number =>
    document.getElementById(decodeURIComponent(hash.slice(1)))?.getBoundingClientRect().top ?? 0;
  // The last headings cannot reach the reading line.
  const isAtEnd = scrollY > 0 && scrollY + innerHeight + 1 >= document.documentElement.scrollHeight;
  const current = isAtEnd
    ? (links.find((link) => link.hash === location.hash && topOf(link) >= 0) ?? links.at(-1))
    : links.findLast((link) => topOf(link) < READING_LINE_PX);
  for (const link of links) link.ariaCurrent = link === current ? 'location' : null;
  revealCurrent(outline);
}

const contents = part(document.body, '#docs-menu', HTMLDetailsElement);
openWhen('(width >= 56rem)', contents);
revealCurrent(contents);

const outline = document.querySelector<HTMLDetailsElement>('#page-outline');
if (outline !== null) {
  openWhen('(width >= 78rem)', outline);
  for (const event of ['scroll', 'hashchange']) addEventListener(event, () => markSection(outline));
}
