// SPDX-License-Identifier: Apache-2.0

type Value = string | number;

/** Rows in the order `by`: one of `values`, with `-` before it for the greatest first. Equal ones stay as they were. */
export function orderedBy<T>(rows: readonly T[], by: string, values: Record<string, (row: T) => Value>): T[] {
  const isDown = by.startsWith('-');
  const value = values[isDown ? by.slice(1) : by];
  if (value === undefined) return [...rows];
  const sign = isDown ? -1 : 1;
  return [...rows].sort((one, other) => sign * compared(value(one), value(other)));
}

function compared(one: Value, other: Value): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  return String(one).localeCompare(String(other), 'en', { numeric: true });
}
