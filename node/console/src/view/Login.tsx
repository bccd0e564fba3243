// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { call } from '../contract/calls';
import type { Access } from '../contract/console';
import { useAnswer } from '../state/answers';
import { linkTo, place } from '../state/place';
import { Answered, sentence } from './Parts';

const MESSAGES_RULE = 'Messages are only shown to users who may change the cluster.';
const LETTERS_RULE = 'Dead letters are only shown to users who may consume as this group, or change the cluster.';

interface ForTrustedProps {
  rule?: string;
  /** The group whose dead letters the children show; users who may redrive them have access too. */
  consumer?: string | null;
  children: () => ComponentChildren;
}

/** Shows its children to users who may change the cluster. Others see the `rule`, the reason, and how to log in. */
export function ForTrusted({ consumer = null, rule = consumer === null ? MESSAGES_RULE : LETTERS_RULE, children }: ForTrustedProps) {
  const access = useAnswer<Access>(`/v1/console/access${consumer === null ? '' : `?consumer=${encodeURIComponent(consumer)}`}`);
  return (
    <Answered known={access}>
      {({ mayChange, mayRedrive, why }) =>
        mayChange || mayRedrive ? (
          children()
        ) : (
          <section class="panel empty" aria-label="Log in">
            <p>{rule} {sentence(why ?? '')}</p>
            <p>
              <LoginLink consumer={consumer} /> with a user of the cluster, or with any name and the node's token as the password.
            </p>
          </section>
        )
      }
    </Answered>
  );
}

/** A login link that returns to the current view. Permissions on `consumer` are sufficient to log in. */
export function LoginLink({ consumer }: { consumer: string | null }) {
  const { path, query } = place.value;
  const wanted = new URLSearchParams({ view: linkTo(path, Object.fromEntries(query)), ...(consumer === null ? {} : { consumer }) });
  return <a href={`/login?${wanted}`}>Log in</a>;
}

/**
 * The logout button for users of the identity provider. A cluster user stays logged in until the browser closes.
 */
export function Logout() {
  const { body } = useAnswer<Access>('/v1/console/access');
  if (!body?.person) return null;
  return (
    <button type="button" class="quiet" onClick={() => void call('POST', '/logout', {}).then(() => location.reload())}>
      Log out {body.person}
    </button>
  );
}
