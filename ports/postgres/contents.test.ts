import { testContents } from './contents.ts';

testContents('postgres');
