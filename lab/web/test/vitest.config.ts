// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  root: join(import.meta.dirname, '..'),
  resolve: { tsconfigPaths: true },
  test: {
    include: ['test/**/*.test.ts'],
    // One browser for each of two cores.
    maxWorkers: 2,
    testTimeout: 90_000,
    hookTimeout: 90_000,
    // A busy machine may take seconds for what is waited for.
    expect: { poll: { timeout: 20_000 } },
  },
});
