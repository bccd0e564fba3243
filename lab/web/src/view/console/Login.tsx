// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import type { Access } from '../../contract/console';
import { useAnswer } from '../../state/answers';
import { linkTo, place } from '../../state/place';
import { Answered, sentence } from './Parts';

const MESSAGES_RULE = 'Messages are only shown to users who may change the cluster.';

/** Shows its children to users who may change the cluster. Others read the `rule`, why, and how to log in: it leads back here. */
export function ForTrusted({ rule = MESSAGES_RULE, children }: { rule?: string; children: () => ComponentChildren }) {
  const { path, query } = place.value;
  const access = useAnswer<Access>('/v1/console/access');
  return (
    <Answered known={access}>
      {({ mayChange, why }) =>
        mayChange ? (
          children()
        ) : (
          <section class="panel empty" aria-label="Log in">
            <p>{rule} {sentence(why ?? '')}</p>
            <p>
              <a href={`/login?view=${encodeURIComponent(linkTo(path, Object.fromEntries(query)))}`}>Log in</a> with a user of the cluster, or with any name and the node's token as the password.
            </p>
          </section>
        )
      }
    </Answered>
  );
}
