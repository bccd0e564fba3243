// SPDX-License-Identifier: Apache-2.0
import type { ConsumedQueue, ConsumerDetail, ConsumerList } from '../../contract/console';
import { age, count, plural } from '../../decide/words';
import { useAnswer } from '../../state/answers';
import { goTo, linkTo, place, visit } from '../../state/place';
import { Answered, LongTable, Pages, Search, Table } from './Parts';

const LOOK_MILLIS = 5_000;
/** The node asks the cluster about each of them. */
const PAGE = 50;

export function Consumers() {
  const { query } = place.value;
  const name = query.get('name');
  return <div class="console">{name === null ? <List query={query} /> : <One name={name} />}</div>;
}

function waiting(sinceMillis: number | null): string {
  return sinceMillis === null ? '–' : age(Date.now() - sinceMillis);
}

function DeadLetters({ consumer, deadLetters }: { consumer: string; deadLetters: number }) {
  if (deadLetters === 0) return <>0</>;
  return <a href={linkTo('dead-letters', { consumer })}>{count(deadLetters)}</a>;
}

function List({ query }: { query: URLSearchParams }) {
  const search = query.get('search') ?? '';
  const sort = query.get('sort') ?? '-lag';
  const from = Number(query.get('from') ?? 0);
  const wanted = { search, sort };
  const asked = new URLSearchParams({ ...wanted, from: String(from), limit: String(PAGE) });
  const known = useAnswer<ConsumerList>(`/v1/console/consumers?${asked}`, LOOK_MILLIS, 'consumers');
  return (
    <>
      <div class="panel row">
        <Search label="Part of the name" value={search} onChange={(text) => goTo('consumers', { ...wanted, search: text })} />
      </div>
      <Answered known={known}>
        {({ count: number, consumers }) =>
          number === 0 ? (
            <p class="panel empty">{search === '' ? 'There is no consumer group yet: the first consumer creates its own.' : 'No group has this in its name.'}</p>
          ) : (
            <section class="panel" aria-label="Consumer groups">
              <h2>{plural(number, 'consumer group')}</h2>
              <Table
                caption="Consumer groups"
                rows={consumers}
                keyOf={({ consumer }) => consumer}
                order={{ by: sort, change: (by) => goTo('consumers', { ...wanted, sort: by }) }}
                columns={[
                  { title: 'consumer group', sort: 'consumer', show: ({ consumer }) => <a href={linkTo('consumers', { name: consumer })}>{consumer}</a> },
                  { title: 'messages to read', isNumber: true, sort: 'lag', show: ({ lag }) => (lag === null ? 'not known' : count(lag)) },
                  { title: 'oldest waits for', isNumber: true, show: ({ waitingSinceMillis }) => waiting(waitingSinceMillis) },
                  { title: 'clients', isNumber: true, show: ({ clients }) => (clients === 0 ? <span class="alarm">none</span> : count(clients)) },
                  { title: 'dead letters', isNumber: true, sort: 'deadLetters', show: (group) => <DeadLetters {...group} /> },
                ]}
              />
              <Pages from={from} shown={consumers.length} size={PAGE} count={number} go={(first) => visit('consumers', { ...wanted, from: String(first) })} />
            </section>
          )
        }
      </Answered>
    </>
  );
}

/** Columns for groups that pop. */
const POPPED = (['inFlight', 'retried'] as const).map((field) => ({
  title: field === 'inFlight' ? 'of them in flight' : 'of these retried',
  isNumber: true,
  value: (queue: ConsumedQueue) => queue[field],
  show: (queue: ConsumedQueue) => count(queue[field]),
}));

function Queues({ queues }: { queues: ConsumedQueue[] }) {
  return (
    <LongTable
      caption="Queues"
      rows={queues}
      keyOf={queueName}
      columns={[
        { title: 'queue', value: queueName, show: queueName },
        { title: 'next to read', isNumber: true, value: ({ next }) => next, show: ({ next }) => count(next) },
        { title: 'end', isNumber: true, value: ({ end }) => end, show: ({ end }) => count(end) },
        { title: 'messages to read', isNumber: true, value: ({ lag }) => lag, show: ({ lag }) => count(lag) },
        ...(queues.some(({ inFlight }) => inFlight > 0) ? POPPED : []),
        {
          title: 'oldest waits for',
          isNumber: true,
          value: ({ waitingSinceMillis }) => (waitingSinceMillis === null ? 0 : Date.now() - waitingSinceMillis),
          show: ({ waitingSinceMillis }) => waiting(waitingSinceMillis),
        },
      ]}
    />
  );
}

function queueName({ topic, group, queue }: ConsumedQueue): string {
  return `${topic} / ${group} / ${queue}`;
}

function One({ name }: { name: string }) {
  const known = useAnswer<ConsumerDetail>(`/v1/console/consumer?name=${encodeURIComponent(name)}`, LOOK_MILLIS);
  return (
    <>
      <p>
        <a href={linkTo('consumers')}>All consumer groups</a>
      </p>
      <Answered known={known}>
        {(group) => (
          <>
            <section class="panel" aria-label={`Consumer group ${name}`}>
              <h2>
                {name} {group.deadLetters > 0 && <a href={linkTo('dead-letters', { consumer: name })}>{plural(group.deadLetters, 'dead letter')}</a>}
              </h2>
              <p>
                {group.lag === null ? 'How much it has to read is not known.' : `${plural(group.lag, 'message')} to read`}
                {group.waitingSinceMillis !== null && `, the oldest for ${waiting(group.waitingSinceMillis)}`}
                {group.lag !== null && '.'}
              </p>
            </section>
            <section class="panel" aria-label="Clients">
              <h2>Clients</h2>
              {group.connected.length === 0 ? (
                <p class="hint">No consumer of this group is connected.</p>
              ) : (
                <LongTable
                  caption="Clients"
                  rows={group.connected}
                  keyOf={({ client }) => client}
                  columns={[
                    { title: 'client', value: ({ client }) => client, show: ({ client }) => client },
                    { title: 'address', value: ({ address }) => address, show: ({ address }) => address },
                    { title: 'language', value: ({ language }) => language, show: ({ language }) => language },
                  ]}
                />
              )}
            </section>
            <section class="panel" aria-label="Queues">
              <h2>Queues</h2>
              {(group.queues ?? []).length === 0 ? (
                <p class="hint">{group.queues === null ? 'A broker name does not answer.' : 'It has not consumed anything yet.'}</p>
              ) : (
                <Queues queues={group.queues!} />
              )}
            </section>
          </>
        )}
      </Answered>
    </>
  );
}
