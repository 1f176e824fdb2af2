/** Real libraries, each on a page of its own. */
import type { Probes } from './probe.ts';

/** The files of node_modules that the server has below /libraries. */
export const libraryFiles = [
  '@hotwired/turbo/dist/turbo.es2017-umd.js',
  'htmx.org/dist/htmx.min.js',
  'ckeditor4/{ckeditor.js,lang/en.js,skins/moono-lisa/{editor*.css,icons.png}}',
  'tinymce/{.,themes/silver,models/dom,icons/default,skins/ui/oxide}/*.min.{js,css}',
];

const turbo = `<link rel="stylesheet" href="@/a.css" data-turbo-track="reload">
  <script src="/libraries/@hotwired/turbo/dist/turbo.es2017-umd.js" data-turbo-track="reload"></script>`;
const turboPage = (body: string): string => `<!doctype html><head>${turbo}</head><body>${body}`;
const article = '<p><img src="@/a.png" alt=""><a href="@/unused.html">a</a></p>';
const editorFiles = { 'a.css': 'p { color: rgb(1, 2, 3) }' };
const showsArticle = `await isDrawn(body.querySelector('img')), await isStyled(body.querySelector('p'))`;

export const libraries: Probes = {
  // A full page load would end the script.
  turbo: {
    head: turbo,
    html: '<a href="@/form.html">a</a>',
    files: {
      'form.html': turboPage(
        '<form method="post" action="@/save.html"><button name="a">a</button></form>',
      ),
      'save.html': ['303 See Other', 'Location: @/saved.html', ''],
      'saved.html': turboPage('Saved.<turbo-frame id="part" src="@/part.html"></turbo-frame>'),
      'part.html': '<turbo-frame id="part"><img src="@/a.png"></turbo-frame>',
    },
    script: `await until(() => document.readyState === 'complete');
      element.click();
      await event(document, 'turbo:load');
      document.querySelector('button').click();
      return [await isDrawn(await until(() => document.images[0])), document.body.textContent]`,
  },
  htmx: {
    head: '<script src="/libraries/htmx.org/dist/htmx.min.js"></script>',
    html: '<button hx-post="@/part.html" hx-target="#box" name="a" value="b">a</button>',
    files: {
      'part.html': '<img src="@/a.png"><a hx-boost="true" href="@/next.html">a</a>',
      'next.html': '<title>Next</title><body>Boosted.</body>',
    },
    script: `await until(() => document.readyState === 'complete');
      const follow = async (target) => {
        const end = event(document, 'htmx:afterSettle', 'htmx:error');
        target.click();
        if ((await end).type === 'htmx:error') throw new Error((await end).detail.error);
      };
      await follow(element);
      await isDrawn(box.firstChild);
      await follow(box.lastChild);
      return [document.title, document.body.textContent]`,
  },
  ckeditor: {
    head: '<script src="/libraries/ckeditor4/ckeditor.js"></script>',
    html: `<textarea>${article}</textarea>`,
    files: editorFiles,
    script: `const editor = CKEDITOR.replace(element, {
        versionCheck: false, customConfig: '', stylesSet: false, language: 'en',
        plugins: 'wysiwygarea,toolbar,image,link', contentsCss: '@/a.css',
      });
      await new Promise((resolve) => editor.on('instanceReady', resolve));
      const { body } = editor.document.$;
      return [${showsArticle}, editor.getData()]`,
    violatesPolicy: true,
  },
  tinymce: {
    head: '<script src="/libraries/tinymce/tinymce.min.js"></script>',
    html: `<textarea>${article}</textarea>`,
    files: editorFiles,
    script: `const [editor] = await tinymce.init({
        target: element, content_css: '@/a.css', convert_urls: false, menubar: false, toolbar: false,
      });
      const body = editor.getBody();
      return [${showsArticle}, editor.getContent()]`,
  },
};
