import { testNumbers } from '../redis/numbers.ts';

testNumbers('valkey-9');
