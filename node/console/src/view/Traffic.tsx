// SPDX-License-Identifier: Apache-2.0
import type { Members, TrafficList } from '../contract/console';
import { age, bytes, count } from '../decide/words';
import { useAnswer } from '../state/answers';
import { goTo, linkTo, place, visit } from '../state/place';
import { Answered, Pages, Search, Table } from './Parts';

const LOOK_MILLIS = 10_000;
const DAY_MILLIS = 86_400_000;
const PAGE = 100;

/** The ways to group traffic; `view` is the view that shows a row's details. */
const KINDS = [
  { by: 'topic', title: 'Topics', column: 'topic', what: 'Messages sent to each topic', view: 'topics' },
  { by: 'sender', title: 'Producers', column: 'user or producer group', what: 'Messages sent by each user or, without users, by each producer group', view: null },
  { by: 'consumer', title: 'Consumer groups', column: 'consumer group', what: 'Messages delivered to each consumer group', view: 'consumers' },
];

/** Shows the topics, producers or consumer groups with the most traffic over the last day. */
export function Traffic() {
  const { query } = place.value;
  const kind = KINDS.find(({ by }) => by === query.get('by')) ?? KINDS[0]!;
  const search = query.get('search') ?? '';
  const sort = query.get('sort') ?? '-bytes';
  const from = Number(query.get('from') ?? 0);
  const wanted = { by: kind.by, search, sort };
  const asked = new URLSearchParams({ ...wanted, from: String(from), limit: String(PAGE) });
  const known = useAnswer<TrafficList>(`/v1/console/traffic?${asked}`, LOOK_MILLIS, `traffic-${kind.by}`);
  const members = useAnswer<Members>('/v1/console/members', LOOK_MILLIS).body?.members ?? [];
  const restarted = members.filter(({ startedAtMillis }) => startedAtMillis !== null && Date.now() - startedAtMillis < DAY_MILLIS);
  const name = (text: string) => (kind.view === null ? text : <a href={linkTo(kind.view, { name: text })}>{text}</a>);
  return (
    <div class="console">
      <div class="panel row">
        <nav aria-label="Traffic of">
          {KINDS.map(({ by, title }) => (
            <a key={by} href={linkTo('traffic', { by })} aria-current={by === kind.by ? 'true' : undefined}>
              {title}
            </a>
          ))}
        </nav>
        <Search key={kind.by} label="Filter by name" value={search} onChange={(text) => goTo('traffic', { ...wanted, search: text })} />
      </div>
      <Answered known={known}>
        {({ count: number, rows, missing }) => (
          <section class="panel" aria-label={kind.title}>
            <h2>The last 24 hours</h2>
            <p class="hint">
              {kind.what}.{missing.length > 0 && ` Counts from ${missing.join(', ')} are missing.`}
              {restarted.map(({ node, startedAtMillis }) => ` ${node} has counted only since its start, ${age(Date.now() - startedAtMillis!)} ago.`)}
            </p>
            {number === 0 ? (
              <p class="empty">{search === '' ? 'There was no traffic.' : 'No name matches.'}</p>
            ) : (
              <Table
                caption={kind.title}
                rows={rows}
                keyOf={(row) => row.name}
                order={{ by: sort, change: (by) => goTo('traffic', { ...wanted, sort: by }) }}
                columns={[
                  { title: kind.column, sort: 'name', show: (row) => name(row.name) },
                  { title: 'messages', isNumber: true, sort: 'messages', show: ({ messages }) => count(messages) },
                  { title: 'size', isNumber: true, sort: 'bytes', show: (row) => bytes(row.bytes) },
                ]}
              />
            )}
            <Pages from={from} shown={rows.length} size={PAGE} count={number} go={(first) => visit('traffic', { ...wanted, from: String(first) })} />
          </section>
        )}
      </Answered>
    </div>
  );
}
