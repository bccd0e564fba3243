// SPDX-License-Identifier: Apache-2.0

/** The JSON below `/v1/console` and at `/v1/config` of a node, field by field. What nobody told the node is null. */

export interface Access {
  mayChange: boolean;
  why?: string;
  /** Of the consumer group that was named. */
  mayRedrive: boolean;
  mayChangeGroup: boolean;
  /** Who has logged in at the provider. */
  person: string | null;
}

export interface Members {
  cluster: string;
  /** The node that answered. */
  node: string;
  members: Member[];
  groups: BrokerName[];
  /** What the node that answered says of itself: why it is not ready, and what an operator should look at. */
  warnings: string[];
  /** Consumer groups that do not move although messages wait, the longest first. */
  stuck: { consumer: string; standsMillis: number }[];
  /** Consumer groups in which nearly every attempt of the last minute failed. */
  failing: { consumer: string; attempts: number; failed: number }[];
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
  producers: { sender: string; host: string; perSecond: number; messages: number }[];
  /** Nodes whose producers are not listed. */
  missing: string[];
  /** Broker names that did not report their consumer groups. Nodes of earlier versions omit it. */
  missingBrokerNames?: string[];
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
  paused: boolean;
  broadcasts: boolean;
  causes: { kind: string; text: string; messageId: string | null }[];
  totals: AccountTotals | null;
}

export interface AccountTotals {
  owed: number;
  retrying: number;
  dropped: number;
  /** Otherwise more may have been dropped. */
  exact: boolean;
}

export interface GroupAccount {
  topics: OwedTopic[];
  /** Null until an upgrade is finished. */
  dropped: { topic: string; reason: string; messages: number; exact: boolean; lastMillis: number }[] | null;
  pendingResets: { topic: string; group: string; queue: number; to: number; text: string }[];
}

export interface OwedTopic {
  topic: string;
  unread: number;
  inFlight: number;
  retrying: number;
  delayed: number;
  undecided: number;
}

export interface ConsumerDetail extends Consumer {
  queues: ConsumedQueue[] | null;
  connected: ConnectedClient[];
  account: GroupAccount | null;
  sentPerSecond: number | null;
  deliveredPerSecond: number | null;
  quotas: Record<string, string>;
}

export interface ConnectedClient {
  client: string;
  address: string;
  language: string;
  release: string | null;
  subscriptions: { topic: string; expression: string }[];
}

export interface OffsetReset {
  queues: QueueReset[];
  /** What waits outside these queues, and is still delivered. */
  remaining: { retrying: number; delayed: number; undecided: number } | null;
}

export interface QueueReset {
  topic: string;
  group: string;
  queue: number;
  from: number;
  to: number;
  skipped: number;
  repeated: number;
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
  /** The client that has locked it, or pulled it last. */
  owner: string | null;
  locked: boolean;
  oldestId: string | null;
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

export interface StoredBody {
  base64: string;
  compression: string | null;
}

export interface Trace {
  replicas: string[];
  others: string[];
  consumers: Delivery[];
  /** Broker names that did not report their consumer groups. Nodes of earlier versions omit it. */
  missingBrokerNames?: string[];
}

export interface Delivery {
  consumer: string;
  text: string;
}

export interface HistoryPage {
  node: string;
  fromMillis: number;
  untilMillis: number;
  stepMillis: number;
  samples: ClusterSample[];
  events: ClusterEvent[];
  moreEvents: boolean;
}

export interface ClusterSample {
  atMillis: number;
  inPerSecond: number | null;
  outPerSecond: number | null;
  p50Millis: number | null;
  p99Millis: number | null;
  lag: number | null;
}

export interface ClusterEvent {
  atMillis: number;
  kind: string;
  text: string;
  who: string;
  seenBy: string[];
}

export interface UserList {
  mode: string;
  users: { user: string; superUser: boolean; enabled: boolean; roles: string[] }[];
  policies: { subject: string; resource: string; decision: string; actions: string[]; sources: string[] }[];
}

export interface QuotaList {
  quotas: { who: string; limits: Record<string, string> }[];
  throttled: { who: string; quota: string; limit: string; consumers: string[] }[];
  missing: string[];
}

export type Level = 'healthy' | 'degraded' | 'down' | 'starting' | 'idle';

/** RFC 9457, with what to do about it. */
export interface Problem {
  title: string;
  status: number;
  detail: string;
  hint: string;
}

/** The part of the response to `POST /v1/config/preview` that the console uses. */
export interface DeletionPreview {
  expected: string | null;
}
