// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from 'preact/hooks';
import type { Message } from '../contract/console';

const MOST_BYTES = 64 * 1024;

/** Returns a body for display. Clients compress large bodies, and nodes leave decompression to the browser. */
export function useUnpacked(body: Message['body']): Message['body'] {
  const [unpacked, setUnpacked] = useState<Message['body'] | null>(null);
  useEffect(() => {
    setUnpacked(null);
    if (body.encoding !== 'zlib') return;
    let isOver = false;
    void inflated(body).then((text) => !isOver && text !== null && setUnpacked(text));
    return () => {
      isOver = true;
    };
  }, [body.text, body.encoding]);
  return unpacked ?? body;
}

/** Decompresses the start of a body, even if the compressed bytes are truncated; returns null if it is not text. */
async function inflated(body: Message['body']): Promise<Message['body'] | null> {
  const packed = Uint8Array.from(body.text.match(/../g) ?? [], (digits) => parseInt(digits, 16));
  const reader = new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate')).getReader();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let size = 0;
  try {
    while (size < MOST_BYTES) {
      const { done, value } = await reader.read();
      if (done) return { ...body, text: text + decoder.decode(), encoding: 'utf-8' };
      size += value.length;
      text += decoder.decode(value, { stream: true });
    }
    await reader.cancel();
  } catch {
    if (text === '') return null;
  }
  return { ...body, text, encoding: 'utf-8', isWhole: false };
}
