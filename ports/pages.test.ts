/** The pages that begin with `make gallery`, after `make gallery TEST=1` has fetched all that they need. */
import { testPage } from '../tests/docs/page.ts';

testPage('docs/guide/gallery.md');
testPage('ports/sqlite/README.md');
