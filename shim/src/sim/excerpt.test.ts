import assert from 'node:assert/strict';
import { test } from 'node:test';
import { excerpt } from './excerpt.ts';

const lines = (text: string): string[] => Array.from({ length: 90 }, (_, i) => `${text} ${i}`);

test("a sanitizer's report stays whole amid other output", () => {
  const report = [
    ...['==42==ERROR: AddressSanitizer: heap-use-after-free', ...lines('frame')],
    ...['SUMMARY: AddressSanitizer: heap-use-after-free', ...lines('shadow'), '==42==ABORTING'],
  ];
  const output = [...lines('before'), ...report, ...lines('after')].join('\r\n');
  assert.deepEqual(excerpt(output, 1), [...report, '…', 'after 89']);
});
