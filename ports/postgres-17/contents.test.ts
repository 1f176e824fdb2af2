import { testContents } from '../postgres/contents.ts';

testContents('postgres-17');
