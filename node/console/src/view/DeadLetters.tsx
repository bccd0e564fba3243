// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { call } from '../contract/calls';
import type { Message, MessagePage, TopicList } from '../contract/console';
import { count, dayAndTime } from '../decide/words';
import { ofNode, useAnswer } from '../state/answers';
import { goTo, linkTo, place, visit } from '../state/place';
import { ForTrusted } from './Login';
import { MessageEntry } from './MessageEntry';
import { Answered, Pages, sentence, Table } from './Parts';
import { PlainButton } from './PlainButton';
import { SendAllAgain } from './SendAllAgain';

const PREFIX = '%DLQ%';
const PAGE = 100;

/** The view that lists and redrives the dead letters of consumer groups. */
export function DeadLetters() {
  const { query } = place.value;
  const consumer = query.get('consumer');
  return (
    <div class="console">
      <ForTrusted consumer={consumer}>{() => (consumer === null ? <Groups query={query} /> : <Letters consumer={consumer} after={query.get('after')} />)}</ForTrusted>
    </div>
  );
}

function Groups({ query }: { query: URLSearchParams }) {
  const sort = query.get('sort') ?? '-messages';
  const from = Number(query.get('from') ?? 0);
  const asked = new URLSearchParams({ all: 'true', empty: 'false', search: PREFIX, sort, from: String(from), limit: String(PAGE) });
  const known = useAnswer<TopicList>(`/v1/console/topics?${asked}`, 5_000, 'dead letters');
  return (
    <Answered known={known}>
      {({ count: number, topics }) => {
        const groups = topics.map(({ topic, messages }) => ({ consumer: topic.slice(PREFIX.length), messages }));
        return number === 0 ? (
          <p class="panel empty">No consumer group has dead letters.</p>
        ) : (
          <section class="panel" aria-label="Consumer groups with dead letters">
            <h2>Consumer groups with dead letters</h2>
            <Table
              caption="Consumer groups with dead letters"
              rows={groups}
              keyOf={({ consumer }) => consumer}
              order={{ by: sort, change: (by) => goTo('dead-letters', { sort: by }) }}
              columns={[
                { title: 'consumer group', sort: 'topic', show: ({ consumer }) => <a href={linkTo('dead-letters', { consumer })}>{consumer}</a> },
                { title: 'dead letters', isNumber: true, sort: 'messages', show: ({ messages }) => count(messages) },
              ]}
            />
            <Pages from={from} shown={groups.length} size={PAGE} count={number} go={(first) => visit('dead-letters', { sort, from: String(first) })} />
          </section>
        );
      }}
    </Answered>
  );
}

function Letters({ consumer, after }: { consumer: string; after: string | null }) {
  const path = `/v1/console/dead-letters?consumer=${encodeURIComponent(consumer)}${after === null ? '' : `&after=${after}`}`;
  const known = useAnswer<MessagePage>(path);
  return (
    <>
      <p>
        <a href={linkTo('dead-letters')}>All groups with dead letters</a>
      </p>
      <section class="panel" aria-label={`Dead letters of ${consumer}`}>
        <h2>
          Dead letters of {consumer}{' '}
          <button type="button" onClick={known.again}>
            Refresh
          </button>
        </h2>
        <p>
          These messages have used up the group's retries. Fix the consumer first. <b>Redrive</b> then stores a copy in the group's retry topic: only {consumer} receives it, under its original topic, with its retry count reset. The dead letter stays until retention deletes it.
        </p>
        <SendAllAgain key={consumer} consumer={consumer} again={known.again} />
      </section>
      <Answered known={known}>
        {({ messages, next }) =>
          messages.length === 0 ? (
            <p class="panel empty">{after === null ? 'This group has no dead letters.' : 'There are no more.'}</p>
          ) : (
            <section class="panel" aria-label="Dead letters">
              <ul class="messages">
                {messages.map((message) => (
                  <MessageEntry key={message.id} message={message} isOpen={false} consumer={consumer}>
                    <SendAgain consumer={consumer} letter={message} again={known.again} />
                  </MessageEntry>
                ))}
              </ul>
              {next !== null && <a href={linkTo('dead-letters', { consumer, after: next })}>Older dead letters</a>}
            </section>
          )
        }
      </Answered>
    </>
  );
}

/**
 * The button that redrives one dead letter. To prevent duplicates, the node rejects a request with an outdated
 * redrive count.
 */
function SendAgain({ consumer, letter, again }: { consumer: string; letter: Message; again: () => void }) {
  const [own, remember] = useState({ count: 0, atMillis: 0 });
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState('');
  const told = letter.sentAgainAtMillis ?? [];
  // The node may not yet list a redrive that was just stored.
  const times = Math.max(told.length, own.count);
  const label = times === 0 ? 'Redrive' : 'Redrive again';
  const lastAtMillis = Math.max(own.atMillis, ...told);
  const send = async (): Promise<void> => {
    setBusy(true);
    const answer = await call<unknown>('POST', '/v1/console/send-again', { consumer, id: letter.id, sentAgain: times });
    setBusy(false);
    if (answer.ok) {
      remember({ count: times + 1, atMillis: Date.now() });
      setFailure('');
      return;
    }
    const { detail, hint } = ofNode(answer.problem);
    setFailure(`${sentence(detail)} ${sentence(hint)}`);
    again();
  };
  return (
    <div class="again">
      <PlainButton label={label} name={`${label}: ${letter.keys ?? letter.id}`} reason={null} isBusy={isBusy} onPress={() => void send()} />
      <span role="status">
        {times > 0 && `Redriven ${times > 1 ? `${count(times)} times, last ` : ''}at ${dayAndTime(lastAtMillis)}.`}
        {failure !== '' && <strong class="alarm"> {failure}</strong>}
      </span>
    </div>
  );
}
