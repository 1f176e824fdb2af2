/** The layout of help pages: usage, purpose, examples, options by group, notes, and the manual's page. */
import { Command, Help, type Option } from 'commander';
import { columnsOf } from '../output/terminal.ts';

/** The text of a command's help page. */
export interface HelpPage {
  /** One line for the list of commands. */
  readonly summary: string;
  readonly description: string;
  readonly examples: readonly (readonly [comment: string, command: string])[];
  /** Paragraphs after the options. A line that starts with a space is preformatted. */
  readonly notes?: readonly string[];
  /** The page of the manual, relative to docs/. */
  readonly manual: string;
}

/** Longer lines are hard to read, even where the terminal has room for them. */
const maxWidth = 100;

/** Longer terms get a line of their own, so that one long option does not squeeze all descriptions. */
const maxTermWidth = 24;

/** In a narrower terminal, every description starts below its term. */
const minTwoColumnWidth = 60;

class PageLayout extends Help {
  override minWidthToWrap = 1;
  readonly #width: number;

  constructor(columns: number) {
    super();
    this.#width = Math.min(columns, maxWidth);
  }

  /** Wraps a text to the page's width, behind a margin. */
  #wrap(text: string, margin = '', reserved = 0): string[] {
    const lines = this.boxWrap(text, this.#width - margin.length - reserved).split('\n');
    return lines.map((line) => margin + line);
  }

  override subcommandTerm(command: Command): string {
    return command.name();
  }

  /** An optional value is never taken from the next word. */
  override optionTerm({ flags }: Option): string {
    return flags.replace(' [', '[=');
  }

  /** Descriptions name their own defaults and choices. */
  override optionDescription(option: Option): string {
    return option.description;
  }

  override formatItem(term: string, termWidth: number, description: string): string {
    const column = this.#width < minTwoColumnWidth ? 2 : Math.min(termWidth, maxTermWidth);
    const [first = '', ...rest] = this.#wrap(description, ' '.repeat(column + 4));
    const head = `  ${term}`;
    const lines = term.length > column ? [head, first] : [head + first.slice(head.length)];
    return [...lines, ...rest].join('\n');
  }

  /** Long commands are continued as in a shell, so that they can still be pasted. */
  #example([comment, command]: HelpPage['examples'][number]): string {
    // An option stays on one line with its value.
    const joined = command.replaceAll(/(--\S+) (?!-)/g, '$1\0');
    const [first = '', ...rest] = this.#wrap(joined, '    ', 2);
    const continued = [first.slice(2), ...rest].join(' \\\n').replaceAll('\0', ' ');
    return [...this.#wrap(comment, '  # '), continued].join('\n');
  }

  formatPage(command: Command, page: HelpPage): string {
    const paragraph = (text: string): string =>
      text
        .split('\n')
        .flatMap((line) => (line.startsWith(' ') ? line : this.#wrap(line)))
        .join('\n');
    // The lists of arguments, options and commands follow the usage line in commander's own layout.
    const [usage = '', ...lists] = this.formatHelp(command, this).trimEnd().split('\n\n');
    const isCommands = (list: string): boolean => /^.*commands:\n/i.test(list);
    const sections = [
      paragraph(usage),
      paragraph(page.description),
      `Examples:\n${page.examples.map((example) => this.#example(example)).join('\n\n')}`,
      ...lists.filter(isCommands),
      ...lists.filter((list) => !isCommands(list)),
      ...(page.notes ?? []).map(paragraph),
      paragraph(`Documentation: docs/${page.manual} in backtab's package`),
    ];
    return `${sections.join('\n\n')}\n`;
  }
}

/** A command with a {@link HelpPage}. */
export class DocumentedCommand extends Command {
  readonly page: HelpPage;

  constructor(name: string, page: HelpPage) {
    super(name);
    this.page = page;
    this.summary(page.summary).helpOption('-h, --help', 'show this help');
  }

  override helpInformation({ error = false } = {}): string {
    const layout = new PageLayout(columnsOf(error ? process.stderr : process.stdout));
    return layout.formatPage(this, this.page);
  }
}
