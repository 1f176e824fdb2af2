import { whenBuilt } from '../build-progress.ts';
import { part } from '../part.ts';
import { wordsOf } from '../run/words.ts';
import type { GalleryEntry, GalleryNode } from './entry.ts';

/** Returns the command of a gateway that lets this page reach the given servers. */
function gatewayCommand(servers: readonly string[]): string {
  // A gateway allows a local address only if it is listed beside the name.
  const allowed = servers.flatMap((server) =>
    server.startsWith('localhost:')
      ? ['localhost', '127.0.0.1', '[::1]'].map((host) => server.replace('localhost', host))
      : [server],
  );
  const options = allowed.map((server) => `--allow '${server}'`).join(' ');
  return `./backtab gateway --origin ${location.origin} ${options}`;
}

/** Returns the words before the command of a card that has no current build. */
function buildNote({ missing, page }: GalleryEntry): string {
  if (missing === undefined) return 'Build it with:';
  const time = `${missing.minutes} minute${missing.minutes === 1 ? '' : 's'}`;
  if (page !== undefined) return `Build it in roughly ${time}, plus bundling:`;
  return `${missing.isCompiled ? 'Compiled already. Link' : 'Build'} it in roughly ${time}:`;
}

/**
 * Creates the card of a program.
 *
 * @param start - called on a click, with the user's settings applied to the entry
 */
export function createCard(entry: GalleryEntry, start: (entry: GalleryEntry) => void): HTMLElement {
  const template = part(document.body, 'template#card', HTMLTemplateElement);
  const card = template.content.firstElementChild?.cloneNode(true);
  if (!(card instanceof HTMLElement)) throw new Error('the page has no template for cards');
  const named = (name: string) => part(card, `[data-part="${name}"]`, HTMLElement);
  const gateway = part(card, 'input[name="gateway"]', HTMLInputElement);
  const args = part(card, 'input[name="arguments"]', HTMLInputElement);

  card.dataset['program'] = entry.id;
  named('title').textContent = entry.title;
  named('about').textContent = entry.about;
  card.classList.toggle('unbuilt', !entry.isBuilt);
  const warning = entry.isBuilt ? 'This copy may be outdated. ' : '';
  named('note').textContent = warning + buildNote(entry);
  named('command').textContent = entry.build;
  named('missing').hidden = entry.isBuilt && entry.missing === undefined;
  if (!entry.isBuilt && entry.build === 'make demo') {
    // That command is running, and a second one would build in the same directory.
    named('missing').hidden = true;
    void whenBuilt('tools', 'the demo’s programs', card);
  }
  named('start').hidden = !entry.isBuilt || entry.page !== undefined;
  named('start').ariaLabel = `Start ${entry.title}`;
  if (entry.isBuilt && entry.page !== undefined)
    Object.assign(named('open'), {
      hidden: false,
      href: entry.page,
      ariaLabel: `Open ${entry.title}`,
    });

  const client = entry.nodes.find(({ options }) => options.connect !== undefined);
  if (client !== undefined) {
    named('outside').hidden = false;
    named('gateway-command').textContent = gatewayCommand(client.options.connect ?? []);
    args.value = (client.options.args ?? []).map((word) => `"${word}"`).join(' ');
  }
  const configured = (node: GalleryNode): GalleryNode => {
    if (node !== client) return node;
    const address = gateway.value.trim();
    const { connect = [], ...options } = node.options;
    const route = address === '' ? {} : { connect, gateway: address };
    return { ...node, options: { ...options, ...route, args: wordsOf(args.value) } };
  };
  named('start').onclick = () => start({ ...entry, nodes: entry.nodes.map(configured) });
  return card;
}
