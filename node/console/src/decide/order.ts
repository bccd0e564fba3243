// SPDX-License-Identifier: Apache-2.0

type Value = string | number;

/** Returns the rows stably sorted by `by`: a key of `values`, prefixed with `-` for descending order. */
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
