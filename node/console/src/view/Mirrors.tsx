// SPDX-License-Identifier: Apache-2.0
import type { ConsumerList } from '../contract/console';
import { age, count } from '../decide/words';
import { useAnswer } from '../state/answers';
import { linkTo } from '../state/place';
import { Table } from './Parts';

const LOOK_MILLIS = 10_000;
/** A mirror reads this cluster as a consumer group with this prefix. */
const PREFIX = 'trijet-mirror-';
/** The suffix of the group with which a mirror reads its own copies back at the destination. */
const OF_DESTINATION = '-target';
const LATE_MILLIS = 60_000;

/**
 * Shows the progress of the mirrors from this cluster. It uses this cluster's consumer offsets, so it also works
 * for a mirror that is down.
 */
export function Mirrors() {
  const { body, problem } = useAnswer<ConsumerList>(`/v1/console/consumers?search=${PREFIX}&sort=consumer&from=0&limit=50`, LOOK_MILLIS);
  const mirrors = (body?.consumers ?? []).filter(({ consumer }) => consumer.startsWith(PREFIX) && !consumer.endsWith(OF_DESTINATION));
  if (mirrors.length === 0) return null;
  return (
    <section class="panel" aria-label="Mirrors">
      <h2>Mirrors from this cluster</h2>
      <Table
        caption="Mirrors"
        rows={mirrors}
        keyOf={({ consumer }) => consumer}
        columns={[
          { title: 'mirror', show: ({ consumer }) => <a href={linkTo('consumers', { name: consumer })}>{consumer.slice(PREFIX.length)}</a> },
          { title: 'messages to copy', isNumber: true, show: ({ lag }) => (lag === null || problem !== null ? 'not known' : count(lag)) },
          { title: 'oldest message age', isNumber: true, show: ({ waitingSinceMillis }) => <Waiting sinceMillis={waitingSinceMillis} /> },
        ]}
      />
    </section>
  );
}

function Waiting({ sinceMillis }: { sinceMillis: number | null }) {
  if (sinceMillis === null) return <>–</>;
  const millis = Date.now() - sinceMillis;
  return millis > LATE_MILLIS ? <strong class="alarm">{age(millis)}</strong> : <>{age(millis)}</>;
}
