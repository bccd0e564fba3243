// SPDX-License-Identifier: Apache-2.0
import type { FunctionComponent } from 'preact';
import { Consumers } from './Consumers';
import { DeadLetters } from './DeadLetters';
import { Messages } from './Messages';
import { Topics } from './Topics';
import { Traffic } from './Traffic';

/** The views of a cluster's contents, in navigation order. The lab's page shares them. */
export const DATA_VIEWS: { path: string; title: string; show: FunctionComponent }[] = [
  { path: 'topics', title: 'Topics', show: Topics },
  { path: 'traffic', title: 'Traffic', show: Traffic },
  { path: 'consumers', title: 'Consumers', show: Consumers },
  { path: 'messages', title: 'Messages', show: Messages },
  { path: 'dead-letters', title: 'Dead letters', show: DeadLetters },
];
