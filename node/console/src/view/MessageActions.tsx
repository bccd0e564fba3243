// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import type { Message, Trace, Problem } from '../contract/console';
import { useAnswer } from '../state/answers';
import { download } from '../state/download';
import { linkTo } from '../state/place';
import { Answered, MissingGroups, Outcome, Table } from './Parts';

/** The buttons that download and trace a message. A dead letter of `consumer` is final, so it has no trace. */
export function MessageActions({ message, consumer }: { message: Message; consumer?: string | undefined }) {
  const [isTraced, setTraced] = useState(false);
  const [problem, setProblem] = useState<Problem | null>(null);
  return (
    <>
      <div class="again">
        <button type="button" onClick={() => void download(message, consumer).then(setProblem)}>
          Download the body
        </button>
        {consumer === undefined && (
          <button type="button" aria-expanded={isTraced} onClick={() => setTraced(!isTraced)}>
            Trace
          </button>
        )}
        {problem !== null && <Outcome problem={problem} done="" />}
      </div>
      {isTraced && <Traced id={message.id} />}
    </>
  );
}

function Traced({ id }: { id: string }) {
  const known = useAnswer<Trace>(`/v1/console/trace?id=${encodeURIComponent(id)}`);
  return (
    <Answered known={known}>
      {({ replicas, others, consumers, missingBrokerNames = [] }) => (
        <div role="group" aria-label="Trace">
          <p>
            {replicas.length > 0 && `It is on ${replicas.join(', ')}. `}
            {others.length > 0 && `It is not known to be on ${others.join(', ')}. `}
            {consumers.length === 0 && missingBrokerNames.length === 0 && 'No consumer group has an offset in this topic.'}
          </p>
          <MissingGroups brokerNames={missingBrokerNames} />
          {consumers.length > 0 && (
            <Table
              caption="Deliveries"
              rows={consumers}
              keyOf={({ consumer }) => consumer}
              columns={[
                { title: 'consumer group', show: ({ consumer }) => <a href={linkTo('consumers', { name: consumer })}>{consumer}</a> },
                { title: 'message', show: ({ text }) => text },
              ]}
            />
          )}
        </div>
      )}
    </Answered>
  );
}
