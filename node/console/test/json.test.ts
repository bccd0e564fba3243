// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { indented } from '../src/decide/json';

describe('JSON in a body', () => {
  test('is indented, and keeps its numbers and texts as they are', () => {
    expect(indented('{"id":9007199254740993,"a":[1.50,{}],"t":"x,{\\"y\\": ["}')).toBe('{\n  "id": 9007199254740993,\n  "a": [\n    1.50,\n    {}\n  ],\n  "t": "x,{\\"y\\": ["\n}');
  });

  test('is left alone if it is cut off, or no JSON', () => {
    for (const text of ['{"a":', 'plain', '17', '[1] [2]']) expect(indented(text)).toBeNull();
  });

  test('does not grow with the square of its depth', () => {
    expect(indented('['.repeat(2_000) + ']'.repeat(2_000))!.length).toBeLessThan(200_000);
  });
});
