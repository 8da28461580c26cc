import { expect, test } from 'vitest';
import { nameReplicas } from './replica-names.ts';

test.each([
  ['replica-1 crashes. replica-1 ran, as replica-1.', 1, 'Your program crashes. Your program ran, as your program.'],
  ['replica-2 took the Lease from replica-1.', 3, 'Replica 2 of your program took the Lease from replica 1.'],
  ['replica-1 set it to "replica-2".', 3, 'Replica 1 of your program set it to "replica-2".'],
])('rewords %s', (text, count, expected) => expect(nameReplicas(text, count)).toBe(expected));

test.each([
  'Pod web-replica-1',
  'PUT pods/replica-1',
  'replica-1-x',
  "The program's last uncaught error: no replica-1",
])('leaves %s unchanged', (text) => expect(nameReplicas(text, 1)).toBe(text));
