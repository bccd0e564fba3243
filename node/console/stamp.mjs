// SPDX-License-Identifier: Apache-2.0
// Prints the hash of the sources in the given directories. `BundleTest` computes the same: for each directory and each file,
// in the order of the paths, its path, a line feed, its text with line feeds only, and a zero byte.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const BUILD_FILE = /^(build|bundle|.*\.(html|json|mjs|ts))$/;

function sources(page) {
  const below = readdirSync(join(page, 'src'), { recursive: true }).map((path) => `src/${path}`);
  return [...readdirSync(page).filter((name) => BUILD_FILE.test(name)), ...below].filter((path) => statSync(join(page, path)).isFile()).sort();
}

const hash = createHash('sha256');
for (const page of process.argv.slice(2)) {
  for (const path of sources(page)) {
    hash.update(path).update('\n').update(readFileSync(join(page, path), 'utf8').replaceAll('\r\n', '\n')).update('\0');
  }
}
console.log(hash.digest('hex'));
