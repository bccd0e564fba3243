// SPDX-License-Identifier: Apache-2.0
import type { NodeSettings, Setting } from '../contract/console';
import { matching, origin } from '../decide/settings';
import { plural } from '../decide/words';
import { useAnswer, type Known } from '../state/answers';
import { goTo, linkTo, place } from '../state/place';
import { ForTrusted } from './Login';
import { Answered, Search, Table } from './Parts';
import { SettingForm } from './SettingForm';

const LOOK_MILLIS = 5_000;

interface PartProps {
  known: Known<NodeSettings>;
  /** The list's filter from the URL. It is kept while a single key is shown, for the link back to the list. */
  filter: Record<string, string>;
}

/** Shows the configuration of the node that serves the page, and changes it at runtime. */
export function Settings() {
  const { key, ...filter } = Object.fromEntries(place.value.query);
  const known = useAnswer<NodeSettings>('/v1/config', LOOK_MILLIS);
  return <div class="console settings">{key === undefined ? <List known={known} filter={filter} /> : <One known={known} filter={filter} name={key} />}</div>;
}

function List({ known, filter }: PartProps) {
  const search = filter['search'] ?? '';
  const isLiveOnly = filter['live'] === 'true';
  // Reads the URL again: the search is debounced, and the checkbox may have changed in the meantime.
  const go = (changed: Record<string, string>): void => {
    if (place.value.path === 'settings') goTo('settings', { ...Object.fromEntries(place.value.query), ...changed });
  };
  return (
    <>
      <div class="panel row">
        <Search label="Filter by key, value or source" value={search} onChange={(text) => go({ search: text })} />
        <label class="check">
          <input type="checkbox" checked={isLiveOnly} onChange={(event) => go({ live: String(event.currentTarget.checked) })} />
          only keys that change without a restart
        </label>
      </div>
      <Answered known={known}>{({ node, settings }) => <Rows node={node} rows={matching(settings, node, { search, isLiveOnly })} filter={filter} />}</Answered>
    </>
  );
}

function Rows({ node, rows, filter }: { node: string; rows: Setting[]; filter: Record<string, string> }) {
  if (rows.length === 0) return <p class="panel empty">No setting matches.</p>;
  return (
    <section class="panel" aria-label="Settings">
      <h2>
        {plural(rows.length, 'setting')} of node {node}
      </h2>
      <Table
        caption="Settings"
        rows={rows}
        keyOf={({ key }) => key}
        columns={[
          { title: 'key', show: ({ key, whileRunning }) => (whileRunning ? <a href={linkTo('settings', { ...filter, key })}>{key}</a> : key) },
          { title: 'value', show: (setting) => <Value {...setting} /> },
          { title: 'source', show: (setting) => <span class={setting.source === 'default' ? 'hint' : ''}>{origin(setting, node)}</span> },
          { title: 'changes', show: ({ whileRunning }) => (whileRunning ? 'at once' : <span class="hint">with a restart</span>) },
        ]}
      />
    </section>
  );
}

function Value({ value }: { value: string }) {
  return value === '' ? <span class="hint">empty</span> : <code>{value}</code>;
}

function One({ known, filter, name }: PartProps & { name: string }) {
  return (
    <>
      <p>
        <a href={linkTo('settings', filter)}>All settings</a>
      </p>
      <Answered known={known}>
        {({ node, settings }) => {
          const setting = settings.find(({ key }) => key === name);
          if (setting === undefined) return <p class="panel empty">Key {name} does not exist.</p>;
          return (
            <>
              <section class="panel" aria-label={`Setting ${name}`}>
                <h2>{name}</h2>
                <p>
                  On node {node}: <Value {...setting} /> ({origin(setting, node)})
                </p>
              </section>
              {setting.whileRunning ? (
                <ForTrusted rule="Settings can only be changed by users who may change the cluster.">
                  {() => <SettingForm key={name} setting={setting} node={node} again={known.again} />}
                </ForTrusted>
              ) : (
                <p class="panel empty">This key changes only with a restart: set it in the node's configuration file.</p>
              )}
            </>
          );
        }}
      </Answered>
    </>
  );
}
