// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { QuotaList, UserList } from '../contract/console';
import { useAnswer } from '../state/answers';
import { Answered, LongTable } from './Parts';

const LOOK_MILLIS = 10_000;

/** Shows the users, their permissions and the quotas. */
export function Access() {
  const quotas = useAnswer<QuotaList>('/v1/console/quotas', LOOK_MILLIS);
  const users = useAnswer<UserList>('/v1/console/users', LOOK_MILLIS);
  return (
    <div class="console">
      <Answered known={quotas}>
        {(body) => (
          <>
            <Listed
              title="Throttled in the last minute"
              rows={body.throttled}
              none="No quota was exceeded."
              hint={body.missing.length > 0 && `Throttling on ${body.missing.join(', ')} is unknown.`}
              columns={{ entity: ({ who }) => who, quota: ({ quota, limit }) => `${quota} = ${limit}`, 'throttled consumer groups': ({ consumers }) => consumers.join(', ') }}
            />
            <Listed
              title="Quotas"
              rows={body.quotas}
              none="No quotas are set. See trijet quota set."
              hint="Rates apply per broker name, connections per node."
              columns={{ entity: ({ who }) => who, limits: ({ limits }) => Object.entries(limits).map((limit) => limit.join(' = ')).join(', ') }}
            />
          </>
        )}
      </Answered>
      <Answered known={users}>
        {(body) => (
          <>
            <Listed
              title="Users"
              rows={body.users}
              none="No users exist. See trijet user create."
              hint={`Authentication is ${body.mode} on this node.`}
              columns={{ user: ({ user }) => user, state: ({ enabled, superUser }) => (!enabled ? 'disabled' : superUser ? 'super user' : 'enabled'), roles: ({ roles }) => roles.join(', ') }}
            />
            <Listed
              title="Policies"
              rows={body.policies}
              none="No policies exist. See trijet acl --help."
              columns={{ subject: ({ subject }) => subject, resource: ({ resource }) => resource, decision: ({ decision, actions }) => `${decision}: ${actions.join(', ')}`, from: ({ sources }) => sources.join(', ') || 'anywhere' }}
            />
          </>
        )}
      </Answered>
    </div>
  );
}

interface ListedProps<T> {
  title: string;
  rows: T[];
  none: string;
  hint?: ComponentChildren;
  columns: Record<string, (row: T) => string>;
}

function Listed<T>({ title, rows, none, hint, columns }: ListedProps<T>) {
  return (
    <section class="panel" aria-label={title}>
      <h2>{title}</h2>
      {hint && <p class="hint">{hint}</p>}
      {rows.length === 0 ? (
        <p>{none}</p>
      ) : (
        <LongTable caption={title} rows={rows} keyOf={(row) => JSON.stringify(row)} columns={Object.entries(columns).map(([name, value]) => ({ title: name, value, show: (row: T) => value(row) || '–' }))} />
      )}
    </section>
  );
}
