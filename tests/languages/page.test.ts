/** Follows the recipes of the page on languages. */
import { testPage } from '../packages/docs/page.ts';
import { jco } from './http/components.ts';
import { useCompiler } from '../support/languages.ts';

useCompiler('rust');
useCompiler('go');
await jco();
testPage('docs/guide/languages.md');
