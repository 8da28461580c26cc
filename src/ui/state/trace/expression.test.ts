import { expect, test } from 'vitest';
import type { Intent } from '../../../base/env/intent.ts';
import type { UnplacedEvent } from '../../../base/trace/event.ts';
import { compileCondition, convertCondition } from './expression.ts';

const event: UnplacedEvent = {
  component: 'kube-controller-manager-1',
  gate: 'reconcile',
  subject: { kind: 'ReplicaSet', namespace: 'default', name: 'web-5d' },
  saw: { replicas: 2, wanted: 5 },
  intents: [{ type: 'createPods', count: 3 }],
  time: 0,
  traceId: '',
  spanId: '',
};

test.each([
  ['saw.wanted > 4', true],
  ['saw.wanted - saw.replicas > 3', false],
  ['object.kind == "ReplicaSet" && object.name.startsWith("web")', true],
  ['intents.exists(each, each.type == "createPods" && each.count > 2)', true],
  ['intents.exists(each, each.type == "deletePods")', false],
  ['component == "kube-scheduler-1" || gate == "reconcile"', true],
  ['saw.nodes > 4', false],
  ['saw.wanted', false],
])('%s: %s', (text, holds) => {
  expect(compileCondition(text)(event)).toBe(holds);
});

const example = 'intents.exists(i, i.type == "deletePods")';

test.each([
  ['saw.wanted = 3', "Syntax error: token recognition error at: '='"],
  ['wanted > 4', "undeclared reference to 'wanted'"],
  ['gate == "bind" && will == "x"', `undeclared reference to 'will'. Test intents instead, as in ${example}`],
  ['nme == "will"', "undeclared reference to 'nme'"],
  ['gate', 'the expression must evaluate to true or false'],
])('%s is no condition', (text, why) => {
  expect(() => compileCondition(text)).toThrow(new Error(why));
});

test.each<[string, Intent, boolean]>([
  ['will.contains("delete")', { type: 'deletePods', count: 1 }, true],
  ['will.contains("delete")', { type: 'evict' }, true],
  ['will.contains("delete")', { type: 'write', verb: 'delete' }, true],
  ['will.contains("delete")', { type: 'text', text: 'delete the backup' }, true],
  ['will.contains("delete")', { type: 'write', verb: 'create' }, false],
  ["!will.contains('delete') && saw.wanted > 4", { type: 'createPods', count: 3 }, true],
  ['will.contains("create")', { type: 'CreateContainer', container: 'main' }, true],
  ['will.contains("scale") || will.contains("bind")', { type: 'bind', node: 'node-1' }, true],
])('the stored condition %s is converted: for %j, it is %s', (stored, intent, holds) => {
  expect(compileCondition(convertCondition(stored))({ ...event, intents: [intent] })).toBe(holds);
});
