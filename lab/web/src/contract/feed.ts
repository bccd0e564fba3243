// SPDX-License-Identifier: Apache-2.0
import type { Answer } from '@console/contract/calls';
import type { Happening, History, LabState, Operation } from './types';

/** Receives the lab's events from a `Feed`. */
export interface Listener {
  /** Called with the events so far, or with those missed while disconnected. */
  onHistory(history: History): void;
  onState(state: LabState): void;
  onHappening(happening: Happening): void;
  onOperation(operation: Operation): void;
  /** Called when the received history is invalid: the lab was restarted, or has discarded events. */
  onReset(): void;
}

/** The two ways to reach the lab, as an interface so that tests can replace them. */
export interface Doors {
  history(since: number): Promise<Answer<History>>;
  open(url: string): Source;
}

/** The part of `EventSource` that the feed uses. */
export interface Source {
  addEventListener(type: string, listener: (event: MessageEvent<string>) => void): void;
  close(): void;
}

/** The part of `Document` that the feed uses. */
export interface Page {
  readonly hidden: boolean;
  addEventListener(type: 'visibilitychange', listener: () => void): void;
}

/**
 * The idle timeout. State arrives twice a second, so a stream silent this long is dead even if its socket is open.
 */
export const SILENCE_MILLIS = 6_000;

/** The initial reconnect backoff; it doubles up to `LONGEST_PAUSE_MILLIS`. */
export const FIRST_PAUSE_MILLIS = 500;
export const LONGEST_PAUSE_MILLIS = 5_000;

/**
 * The lab's event stream, with automatic reconnection: after a disconnect it fetches the missed events, then
 * resumes. It replaces an `EventSource` at the first error, because a browser stops retrying after an unexpected
 * response.
 */
export class Feed {
  private lastId = 0;
  private attempts = 0;
  /** The number of starts and stops; responses to requests sent before the latest one are ignored. */
  private run = 0;
  private source: Source | null = null;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly doors: Doors,
    private readonly listener: Listener,
  ) {}

  /** Starts the feed. After a stop, it first fetches the missed events. */
  start(): void {
    this.stop();
    this.attempts = 0;
    void this.connect();
  }

  stop(): void {
    this.run++;
    this.drop();
  }

  /**
   * Runs the feed only while the page is visible. All tabs of a browser share six connections to the lab, and each
   * stream holds one.
   */
  listenWhileVisible(page: Page): void {
    const follow = (): void => (page.hidden ? this.stop() : this.start());
    page.addEventListener('visibilitychange', follow);
    follow();
  }

  private async connect(): Promise<void> {
    const run = this.run;
    const answer = await this.doors.history(this.lastId);
    if (run !== this.run) return;
    if (!answer.ok) {
      this.again();
      return;
    }
    const newest = answer.body.newestId ?? 0;
    if (newest < this.lastId) {
      // Ids only increase, so this is a different lab process.
      this.lastId = 0;
      this.listener.onReset();
      this.again();
      return;
    }
    if (this.isBroken(answer.body)) this.listener.onReset();
    this.listener.onHistory(answer.body);
    this.lastId = newest;
    this.listen();
  }

  /**
   * Returns whether there is a gap after the last received event: the lab has discarded events, or was restarted.
   */
  private isBroken({ oldestId }: History): boolean {
    return this.lastId > 0 && (oldestId ?? 0) > this.lastId + 1;
  }

  private listen(): void {
    const source = this.doors.open(`/v1/events?since=${this.lastId}`);
    this.source = source;
    this.expectNews();
    this.on<LabState>(source, 'state', (state) => {
      this.attempts = 0;
      this.listener.onState(state);
    });
    this.on<Happening>(source, 'happening', (happening) => {
      this.lastId = Math.max(this.lastId, happening.id);
      this.listener.onHappening(happening);
    });
    this.on<Operation>(source, 'operation', (operation) => this.listener.onOperation(operation));
    this.on<unknown>(source, 'reset', () => {
      this.lastId = 0;
      this.listener.onReset();
    });
    source.addEventListener('error', () => {
      if (source === this.source) this.again();
    });
  }

  private on<T>(source: Source, type: string, take: (told: T) => void): void {
    source.addEventListener(type, (event) => {
      if (source !== this.source) return;
      this.expectNews();
      take(JSON.parse(event.data) as T);
    });
  }

  private expectNews(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.again(), SILENCE_MILLIS);
  }

  private again(): void {
    this.drop();
    const pause = Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS * 2 ** Math.min(this.attempts, 10));
    this.attempts++;
    this.timer = setTimeout(() => void this.connect(), pause);
  }

  private drop(): void {
    clearTimeout(this.timer);
    this.source?.close();
    this.source = null;
  }
}
