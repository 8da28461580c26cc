// The shipped declarations of window.drydock. src/ui/app/automation.ts compiles only if it satisfies them.

import { basename, join } from 'node:path';
import { API } from 'typescript/sync';
import { expect, expectTypeOf, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import type { ProcessFaults } from '../../src/base/env/process-faults.ts';
import type { TraceEvent } from '../../src/base/trace/event.ts';
import type { TraceFilter } from '../../src/base/trace/log.ts';
import type { Cluster, Faults, NodePool, OpenOptions } from '../../src/cluster/cluster.ts';
import type { RequestRule } from '../../src/kubernetes/apiserver/faults/rule-policy.ts';
import type * as api from '../../types/drydock.d.ts';

// The project's own type check skips declaration files.
test('the package ships declarations that compile alone', () => {
  expect(manifest.files).toContain(manifest.types);
  const path = join(import.meta.dirname, '../..', manifest.types);
  using compiler = new API();
  const program = compiler.createProgram([path], { strict: true, types: [], lib: ['lib.es2020.d.ts', 'lib.dom.d.ts'] });
  expect(program.getSourceFileNames().filter((name) => !basename(name).startsWith('lib.'))).toHaveLength(1);
  expect([...program.getSyntacticDiagnostics(path), ...program.getSemanticDiagnostics(path)]).toEqual([]);
});

test('optional members, whose absence assignability allows, are implemented', () => {
  type NodeOptions<Pool extends api.NodePool> = NonNullable<Parameters<Pool['add']>[0]>;
  expectTypeOf<keyof api.Cluster>().toExtend<keyof Cluster>();
  expectTypeOf<keyof api.Faults>().toExtend<keyof Faults>();
  expectTypeOf<keyof api.ProcessFaults>().toExtend<keyof ProcessFaults>();
  expectTypeOf<api.RequestRule['fault']>().toEqualTypeOf<RequestRule['fault']>();
  expectTypeOf<keyof api.RequestSelector>().toExtend<keyof RequestRule>();
  expectTypeOf<keyof api.RouterFaults>().toExtend<keyof Faults['router']>();
  expectTypeOf<keyof api.OpenOptions>().toExtend<keyof OpenOptions>();
  expectTypeOf<keyof api.TraceFilter>().toExtend<keyof TraceFilter>();
  expectTypeOf<keyof api.TraceEvent>().toExtend<keyof TraceEvent>();
  expectTypeOf<keyof NodeOptions<api.NodePool>>().toExtend<keyof NodeOptions<NodePool>>();
});
