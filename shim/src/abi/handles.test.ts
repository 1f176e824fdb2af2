import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Trap } from './errors.ts';
import { HandleTable } from './handles.ts';

const STREAM = 0;
const POLLABLE = 1;

function table(): HandleTable {
  return new HandleTable(['stream', 'pollable']);
}

/** An object that records its disposal. */
function recorded(name: string, log: string[]): object {
  return { [Symbol.dispose]: () => log.push(name) };
}

function traps(reason: RegExp): (error: unknown) => boolean {
  return (error) => error instanceof Trap && reason.test(error.reason);
}

test('a handle finds its object until it is dropped, and disposes of it once', () => {
  const handles = table();
  const log: string[] = [];
  const object = recorded('a', log);
  const handle = handles.add(object, STREAM, 0);
  assert.notEqual(handle, 0);
  assert.equal(handles.get(handle, STREAM), object);
  handles.drop(handle, STREAM);
  assert.deepEqual(log, ['a']);
  assert.throws(() => handles.get(handle, STREAM), traps(/^unknown stream handle/));
  assert.throws(() => handles.drop(handle, STREAM), traps(/^unknown stream handle/));
});

test('handles count from 1 across kinds, and the one that was freed last comes first', () => {
  const handles = table();
  const add = (kind: number): number => handles.add({}, kind, 0);
  assert.deepEqual([STREAM, POLLABLE, STREAM, STREAM].map(add), [1, 2, 3, 4]);
  handles.drop(3, STREAM);
  handles.take(1, STREAM);
  handles.release(2, POLLABLE);
  assert.deepEqual([STREAM, POLLABLE, POLLABLE, STREAM].map(add), [2, 1, 3, 5]);
});

test('kinds are checked', () => {
  const handles = table();
  const handle = handles.add({}, STREAM, 0);
  assert.throws(() => handles.get(handle, POLLABLE), traps(/is of kind stream, not pollable$/));
  assert.throws(() => handles.drop(handle, POLLABLE), traps(/is of kind stream, not pollable$/));
});

test('numbers that never were handles are unknown', () => {
  const handles = table();
  handles.add({}, STREAM, 0);
  for (const handle of [0, -1, 2, 2 ** 20 + 1, 2 ** 31 - 1, -(2 ** 31)]) {
    assert.throws(() => handles.get(handle, STREAM), traps(/^unknown stream handle/));
  }
});

test('a parent cannot be dropped before its children', () => {
  const handles = table();
  const parent = handles.add({}, STREAM, 0);
  const first = handles.add({}, POLLABLE, parent);
  const second = handles.add({}, POLLABLE, parent);
  assert.throws(() => handles.drop(parent, STREAM), traps(/^resource has children$/));
  handles.drop(first, POLLABLE);
  assert.throws(() => handles.drop(parent, STREAM), traps(/^resource has children$/));
  handles.drop(second, POLLABLE);
  handles.drop(parent, STREAM);
  assert.equal(handles.size, 0);
});

test('a slot that was a child is not one when used again', () => {
  const handles = table();
  const parent = handles.add({}, STREAM, 0);
  handles.drop(handles.add({}, POLLABLE, parent), POLLABLE);
  const orphan = handles.add({}, POLLABLE, 0);
  handles.drop(parent, STREAM);
  handles.drop(orphan, POLLABLE);
  assert.equal(handles.size, 0);
});

test('dropAll disposes of children before their parents', () => {
  const handles = table();
  const log: string[] = [];
  const freed = handles.add({}, STREAM, 0);
  const parent = handles.add(recorded('parent', log), STREAM, 0);
  handles.drop(freed, STREAM);
  // The child takes the slot below its parent's.
  const child = handles.add(recorded('child', log), STREAM, parent);
  handles.add(recorded('grandchild', log), POLLABLE, child);
  handles.dropAll();
  assert.deepEqual(log, ['grandchild', 'child', 'parent']);
  assert.equal(handles.size, 0);
});
