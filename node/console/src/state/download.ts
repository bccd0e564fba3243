// SPDX-License-Identifier: Apache-2.0
import { call } from '../contract/calls';
import type { Message, StoredBody, Problem } from '../contract/console';
import { ofNode } from './answers';

/** The decompression limit; a larger body is saved as stored. Clients compress messages of at most 4 MiB. */
const MAX_BYTES = 64 * 1024 * 1024;

/** Saves a message's whole body as a file. `consumer` is the group whose dead letter it is, if it is one. */
export async function download(message: Message, consumer?: string): Promise<Problem | null> {
  const query = new URLSearchParams({ id: message.id, ...(consumer === undefined ? {} : { consumer }) });
  const answer = await call<StoredBody>('GET', `/v1/console/body?${query}`);
  if (!answer.ok) return ofNode(answer.problem);
  const { base64, compression } = answer.body;
  const stored = new Blob([Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0))]);
  const plain = compression === null ? stored : compression === 'zlib' ? await inflated(stored) : null;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([plain ?? stored], { type: 'application/octet-stream' }));
  link.download = `${message.id}.${plain === null ? compression : 'bin'}`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return null;
}

async function inflated(packed: Blob): Promise<Blob | null> {
  const reader = packed.stream().pipeThrough(new DecompressionStream('deflate')).getReader();
  const parts: BlobPart[] = [];
  try {
    for (let size = 0; size <= MAX_BYTES; ) {
      const { done, value } = await reader.read();
      if (done) return new Blob(parts);
      parts.push(value);
      size += value.length;
    }
    await reader.cancel();
  } catch {
    // The body is not in the compression format that the client declared.
  }
  return null;
}
