/** Renders the pages of the docs. */
import { slug } from 'github-slugger';
import MarkdownIt from 'markdown-it';
import anchor from 'markdown-it-anchor';
import { siteLink, type Page } from './pages.ts';

type Renderer = InstanceType<typeof MarkdownIt>;

/** A heading in a page's outline. */
export interface Heading {
  readonly tag: string;
  readonly id: string;
  readonly text: string;
}

const HIGHLIGHTED =
  /^(bash|c|cmake|cpp|css|diff|go|html|ini|javascript|js|json|lua|nginx|python|rust|sh|sql|toml|ts)$/;

/** Shows the file name that follows a fence's language as the block's caption. */
function captionFences({ renderer: { rules }, utils }: Renderer): void {
  const plain = rules['fence'];
  rules['fence'] = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token === undefined || plain === undefined) throw new Error('markdown-it has no fence');
    const [language = '', ...name] = token.info.trim().split(/\s+/);
    // The highlighter does not escape the text of a language that it does not know.
    token.info = HIGHLIGHTED.test(language) ? language : '';
    const block = plain(tokens, index, ...rest);
    if (name.length === 0) return block;
    return `<figure><figcaption>${utils.escapeHtml(name.join(' '))}</figcaption>\n${block}</figure>\n`;
  };
}

/**
 * Returns a renderer with GitHub's anchors, whose links lead to pages instead of files. Its environment
 * needs the page's `source`.
 */
export function markdownRenderer(root: string): Renderer {
  const markdown = new MarkdownIt({ html: true })
    .use(anchor, { slugify: slug, permalink: anchor.permalink.headerLink() })
    .use(captionFences);
  markdown.core.ruler.push('site-links', ({ tokens, env }) => {
    for (const token of tokens.flatMap((block) => block.children ?? [])) {
      for (const name of ['href', 'src']) {
        const link = token.attrGet(name);
        if (link !== null) token.attrSet(name, siteLink(root, String(env['source']), String(link)));
      }
    }
  });
  // A wide table scrolls by itself, so that the page does not.
  markdown.renderer.rules['table_open'] = () => '<div class="table" tabindex="0"><table>';
  markdown.renderer.rules['table_close'] = () => '</table></div>';
  return markdown;
}

/** Returns the headings of a page's sections and subsections. */
export function outlineOf(
  renderer: Renderer,
  { source, markdown }: Pick<Page, 'source' | 'markdown'>,
): Heading[] {
  return renderer.parse(markdown, { source }).flatMap((token, index, tokens) => {
    if (token.type !== 'heading_open' || !['h2', 'h3'].includes(token.tag)) return [];
    const text = (tokens[index + 1]?.children ?? [])
      .filter(({ type }) => type === 'text' || type === 'code_inline')
      .map(({ content }) => content)
      .join('');
    return { tag: token.tag, id: String(token.attrGet('id')), text };
  });
}
