// SPDX-License-Identifier: Apache-2.0

/** The JSON below `/v1/console` and at `/v1/config` of a node, field by field. What nobody told the node is null. */

export interface Access {
  mayChange: boolean;
  why?: string;
}

export interface Members {
  cluster: string;
  /** The node that answered. */
  node: string;
  members: Member[];
  groups: BrokerName[];
  /** What the node that answered says of itself: why it is not ready, and what an operator should look at. */
  warnings: string[];
}

export interface Member {
  node: string;
  answers: boolean;
  state: string;
  silentMillis: number;
  startedAtMillis: number | null;
  diskUsed: number | null;
  /** What it does not take or serve now, and why. */
  refusals: string[];
  messagesInPerSecond: number | null;
  messagesOutPerSecond: number | null;
}

export interface BrokerName {
  group: string;
  mode: string;
  leader: string | null;
  term: number;
  replicas: { node: string; end: number | null; lagBytes: number | null; inSync: boolean | null }[];
}

export interface TopicList {
  count: number;
  topics: Topic[];
}

export interface Topic {
  topic: string;
  readQueues: number;
  writeQueues: number;
  permission: number;
  messages: number;
  /** About; null is not known yet. */
  bytes: number | null;
}

export interface TopicDetail extends Topic {
  attributes: Record<string, string>;
  queues: { group: string; queue: number; minOffset: number; maxOffset: number }[];
  consumers: { consumer: string; lag: number }[];
}

/** Of the last day. */
export interface TrafficList {
  count: number;
  rows: { name: string; messages: number; bytes: number }[];
  /** Nodes that did not tell what they counted. */
  missing: string[];
}

export interface ConsumerList {
  count: number;
  consumers: Consumer[];
}

export interface Consumer {
  consumer: string;
  lag: number | null;
  /** When the oldest message was stored that is not yet consumed. */
  waitingSinceMillis: number | null;
  clients: number;
  deadLetters: number;
}

export interface ConsumerDetail extends Consumer {
  queues: ConsumedQueue[] | null;
  connected: { client: string; address: string; language: string; version: number }[];
}

export interface ConsumedQueue {
  topic: string;
  group: string;
  queue: number;
  next: number;
  end: number;
  lag: number;
  /** Of the lag: popped and not acknowledged, and how many of these were popped more than once. */
  inFlight: number;
  retried: number;
  waitingSinceMillis: number | null;
}

export interface NodeSettings {
  /** The node that answered. */
  node: string;
  settings: Setting[];
}

export interface Setting {
  key: string;
  value: string;
  /** `cluster` or `node` for what was set while the cluster ran; else `default`, or the flag, variable or file. */
  source: string;
  /** It can be changed without a restart. */
  whileRunning: boolean;
}

export interface MessagePage {
  messages: Message[];
  next: string | null;
}

export interface Message {
  id: string;
  uniqueKey: string | null;
  topic: string;
  group: string;
  queue: number;
  offset: number;
  keys: string | null;
  tag: string | null;
  bornAtMillis: number;
  bornHost: string;
  storedAtMillis: number;
  tries: number;
  properties: Record<string, string>;
  body: { text: string; encoding: string; storedBytes: number; isWhole: boolean };
  /** Of a dead letter. */
  sentAgainAtMillis?: number[];
}
