// Type-level tests of trace records. The compiler checks them, so they fail in the type check.

import { assertType, expectTypeOf, test } from 'vitest';
import type { Json } from './env.ts';
import type { TraceRecord } from './trace.ts';

test('a producer must record the payload of its gate', () => {
  assertType<TraceRecord>({ gate: 'committed', detail: { user: 'alice', verb: 'create' } });
  // @ts-expect-error: the verb is missing
  assertType<TraceRecord>({ gate: 'committed', detail: { user: 'alice' } });
  // @ts-expect-error: this is the detail of `bind`
  assertType<TraceRecord>({ gate: 'committed', detail: { node: 'node-1' } });
  // @ts-expect-error: transitions is a number
  assertType<TraceRecord>({ gate: 'leader', saw: { transitions: '1' } });
  // @ts-expect-error: this gate has no `saw`
  assertType<TraceRecord>({ gate: 'process', saw: { transitions: 1 } });
});

test('a reader must check the gate', () => {
  function read({ gate, saw, detail }: TraceRecord): void {
    // @ts-expect-error: not every gate has a user
    assertType(detail?.user);
    if (gate === 'committed') expectTypeOf(detail.user).toEqualTypeOf<string>();
    if (gate === 'sync pod') expectTypeOf(saw?.running).toEqualTypeOf<string[] | undefined>();
    if (gate === 'reconcile') expectTypeOf(saw).toEqualTypeOf<Json | undefined>();
  }
  assertType<(record: TraceRecord) => void>(read);
});
