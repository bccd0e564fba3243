// SPDX-License-Identifier: Apache-2.0

const TOKEN = /"(?:[^"\\]|\\.)*"|[{[]\s*[}\]]|[{}[\],:]|[^\s"{}[\],:]+/g;
/** The maximum indentation depth, so that a short, deeply nested text cannot become huge. */
const DEEPEST = 20;

/**
 * Returns JSON with indentation, or null for any other text. Numbers stay as written: parsing would round a long
 * id.
 */
export function indented(text: string): string | null {
  if (!/^\s*[{[]/.test(text) || !isJson(text)) return null;
  let depth = 0;
  const line = (): string => `\n${'  '.repeat(Math.min(depth, DEEPEST))}`;
  return (text.match(TOKEN) ?? [])
    .map((token) => {
      if (token === '{' || token === '[') return (depth++, token + line());
      if (token === '}' || token === ']') return (depth--, line() + token);
      return token === ',' ? token + line() : token === ':' ? ': ' : token;
    })
    .join('');
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
