/** Follows the recipes of the page on languages. */
import { testPage } from '../docs/page.ts';
import { missingGo, useCompiler } from '../support/languages.ts';

useCompiler('rust');
testPage('docs/guide/languages.md', missingGo());
