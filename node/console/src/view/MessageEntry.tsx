// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { Message } from '../contract/console';
import { indented } from '../decide/json';
import { bytes, count, dayAndTime } from '../decide/words';
import { useUnpacked } from '../state/unpacked';
import { MessageActions } from './MessageActions';

/**
 * Shows a message as an expandable line. The body is always rendered as plain text. For a dead letter, `consumer`
 * is its group.
 */
export function MessageEntry({ message, isOpen, consumer, children }: { message: Message; isOpen: boolean; consumer?: string; children?: ComponentChildren }) {
  const body = useUnpacked(message.body);
  return (
    <li class="message">
      <details open={isOpen}>
        <summary>
          <time>{dayAndTime(message.storedAtMillis)}</time>
          <span class="start">{body.text === '' ? 'empty body' : body.text.slice(0, 160)}</span>
          {message.keys !== null && <span class="facts">key {message.keys}</span>}
          {message.tag !== null && <span class="facts">tag {message.tag}</span>}
        </summary>
        <pre tabIndex={0} aria-label="Body">
          {(body.encoding === 'utf-8' && indented(body.text)) || body.text}
        </pre>
        <p class="facts">{bodyFacts(body)}</p>
        <dl class="properties">
          <Fact name="stored" value={`${message.topic}, ${message.group}, queue ${message.queue}, offset ${count(message.offset)}`} />
          <Fact name="id" value={message.id} />
          <Fact name="sent" value={`${dayAndTime(message.bornAtMillis)} from ${message.bornHost}`} />
          {message.tries > 0 && <Fact name="previous attempts" value={count(message.tries)} />}
          {Object.entries(message.properties).map(([name, value]) => (
            <Fact key={name} name={name} value={value} />
          ))}
        </dl>
        <MessageActions message={message} consumer={consumer} />
      </details>
      {children}
    </li>
  );
}

function Fact({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}

function bodyFacts(body: Message['body']): string {
  const part = body.isWhole ? '' : 'Only the beginning is shown. ';
  const how = body.encoding === 'utf-8' ? '' : body.encoding === 'hex' ? 'Binary: shown as hexadecimal digits. ' : `Compressed with ${body.encoding}: shown as hexadecimal digits. `;
  return `${part}${how}${bytes(body.storedBytes)} stored.`;
}
