/** The first of `setupFilesAfterEnv` that `forJest` adds. */
import { beforeEach } from '@jest/globals';
import { currentFile, RESET_TIMEOUT_MS } from './test-file.ts';

// Jest calls no such hook for concurrent tests.
beforeEach(() => currentFile().request({ type: 'reset' }), RESET_TIMEOUT_MS);
