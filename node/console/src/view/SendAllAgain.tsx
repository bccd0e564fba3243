// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../contract/console';
import { count, plural } from '../decide/words';
import { sendAgain, unsentLetters } from '../state/again';
import { ofNode } from '../state/answers';
import { Confirm } from './Confirm';
import { sentence } from './Parts';
import { PlainButton } from './PlainButton';

type Course =
  | { kind: 'over'; text: string; isBad: boolean }
  | { kind: 'reading'; found: number }
  | { kind: 'asking'; ids: string[] }
  | { kind: 'sending'; sent: number; all: number };

const IDLE: Course = { kind: 'over', text: '', isBad: false };

/**
 * Redrives all of a group's dead letters that were never redriven: counts them, asks for confirmation, and shows
 * the progress.
 */
export function SendAllAgain({ consumer, again }: { consumer: string; again: () => void }) {
  const [course, setCourse] = useState<Course>(IDLE);
  const isWanted = useRef(true);
  useEffect(() => () => void (isWanted.current = false), []);
  const isBusy = course.kind === 'reading' || course.kind === 'sending';
  const tell = (next: Course): boolean => {
    if (isWanted.current) setCourse(next);
    return isWanted.current;
  };
  const failed = (done: string, problem: Problem): Course => {
    const { detail, hint } = ofNode(problem);
    return { kind: 'over', isBad: true, text: `${done} ${sentence(detail)} ${sentence(hint)}` };
  };
  const read = async (): Promise<void> => {
    isWanted.current = true;
    setCourse({ kind: 'reading', found: 0 });
    const { done: ids, problem, isStopped } = await unsentLetters(consumer, (found) => tell({ kind: 'reading', found }));
    if (isStopped) return;
    if (problem !== null) tell(failed('Nothing was sent.', problem));
    else if (ids.length === 0) tell({ kind: 'over', isBad: false, text: 'All dead letters have already been redriven.' });
    else tell({ kind: 'asking', ids });
  };
  const send = async (ids: string[]): Promise<void> => {
    setCourse({ kind: 'sending', sent: 0, all: ids.length });
    const { done, problem, isStopped } = await sendAgain(consumer, ids, (sent) => tell({ kind: 'sending', sent, all: ids.length }));
    const text = `${count(done)} of ${plural(ids.length, 'dead letter')} redriven.`;
    again();
    if (isStopped) return;
    tell(problem === null ? { kind: 'over', isBad: false, text } : failed(text, problem));
  };
  const stop = (): void => {
    isWanted.current = false;
    setCourse({ kind: 'over', isBad: false, text: stopped(course) });
  };
  return (
    <div class="again">
      <PlainButton label="Redrive all" reason={null} isBusy={isBusy} onPress={() => void read()} />
      {isBusy && <PlainButton label="Stop" name="Stop redriving" reason={null} onPress={stop} />}
      {course.kind === 'sending' && <progress aria-label="Redriven" max={course.all} value={course.sent} />}
      <span role="status" class={course.kind === 'over' && course.isBad ? 'alarm' : ''}>
        {words(course)}
      </span>
      <Confirm
        question={course.kind === 'asking' ? question(consumer, course.ids.length) : null}
        yes="Redrive all"
        no="Cancel"
        onYes={() => course.kind === 'asking' && void send(course.ids)}
        onNo={() => setCourse((now) => (now.kind === 'asking' ? IDLE : now))}
      />
    </div>
  );
}

function question(consumer: string, number: number): string {
  return `Redrive ${plural(number, 'dead letter')} to ${consumer}? If the consumer still fails on them, they are dead-lettered again. Keep this view open meanwhile.`;
}

function words(course: Course): string {
  switch (course.kind) {
    case 'over':
      return course.text;
    case 'reading':
      return `Looking for dead letters: ${count(course.found)} found.`;
    case 'asking':
      return '';
    case 'sending':
      return `${count(course.sent)} of ${count(course.all)} redriven.`;
  }
}

function stopped(course: Course): string {
  return course.kind === 'sending' ? `Stopped after ${count(course.sent)} of ${count(course.all)}. Redrive all continues with the rest.` : 'Stopped: nothing was sent.';
}
