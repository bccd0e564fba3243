// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'vite';

/** The page that every node serves below `/console`. `npm run dev` shows it with the data of this node. */
const node = process.env['TRIJET_NODE'] ?? 'http://localhost:8071';

export default defineConfig({
  base: '/console/',
  build: {
    assetsInlineLimit: 0,
    modulePreload: false,
    sourcemap: false,
    target: 'es2022',
    rolldownOptions: { input: 'console.html' },
  },
  server: {
    host: '127.0.0.1',
    proxy: { '/v1': { target: node, changeOrigin: true, headers: { origin: node, 'sec-fetch-site': 'same-origin' } } },
  },
});
