// SPDX-License-Identifier: Apache-2.0
import type { FunctionComponent } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Members } from '../contract/console';
import { useAnswer } from '../state/answers';
import { linkTo, place } from '../state/place';
import { Access } from './Access';
import { Cluster } from './Cluster';
import { History } from './History';
import { Logout } from './Login';
import { Settings } from './Settings';
import { DATA_VIEWS } from './views';

/** The views after Cluster. The lab has a history of its own, and no users; Settings shows one node's configuration. */
const VIEWS = [{ path: 'history', title: 'History', show: History }, ...DATA_VIEWS, { path: 'access', title: 'Users and quotas', show: Access }, { path: 'settings', title: 'Settings', show: Settings }];

/** The polling interval for cluster-wide figures while the page is visible. */
const LOOK_MILLIS = 3_000;

/** The operator console that every node serves: the cluster's health and contents. */
export function Console() {
  const main = useRef<HTMLElement>(null);
  const { path } = place.value;
  const members = useAnswer<Members>('/v1/console/members', LOOK_MILLIS);
  const view = VIEWS.find((one) => one.path === path);
  const title = view?.title ?? 'Cluster';
  useEffect(() => {
    document.title = `${title} · ${members.body?.cluster ?? 'Trijet'}`;
  }, [title, members.body?.cluster]);
  useEffect(() => {
    const follow = (): void => {
      scrollTo(0, 0);
      main.current?.focus({ preventScroll: true });
    };
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return (
    <>
      <a class="skip" href="#main" onClick={(event) => (event.preventDefault(), main.current?.focus())}>
        Skip to content
      </a>
      <header>
        <h1>Trijet</h1>
        {members.body !== null && (
          <span class="mode">
            {members.body.cluster} · as seen by {members.body.node}
          </span>
        )}
        <nav aria-label="Views">
          <a href={linkTo('cluster')} aria-current={view === undefined ? 'page' : undefined}>
            Cluster
          </a>
          {VIEWS.map((one) => (
            <a key={one.path} href={linkTo(one.path)} aria-current={one === view ? 'page' : undefined}>
              {one.title}
            </a>
          ))}
        </nav>
        <Logout />
      </header>
      <main id="main" ref={main} tabIndex={-1} aria-label={title}>
        {view === undefined ? <Cluster members={members} /> : <Shown view={view.show} />}
      </main>
    </>
  );
}

function Shown({ view: View }: { view: FunctionComponent }) {
  return <View />;
}

