// Follows the advice of diagnoses in the terminal's shell, and checks that the symptom goes.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { poll } from '../../src/base/lib/testing/poll.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type { ClusterReader } from '../../src/explain/cluster-reader.ts';
import { explain } from '../../src/explain/diagnose/diagnose.ts';
import type { AdviceCase } from '../../src/explain/testing/advice-case.ts';
import { clusterAdvice, podNetworkAdvice } from '../../src/explain/testing/cluster-advice.ts';
import { isFixing } from '../../src/explain/testing/suggested-commands.ts';
import { workloadAdvice } from '../../src/explain/testing/workload-advice.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { readerOf } from '../integration/support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../integration/support/index.ts';
import { openTerminal } from '../integration/support/terminal.ts';

const others = [...workloadAdvice, ...clusterAdvice];
const cases = [podNetworkAdvice, ...others];
const failures = new Map<AdviceCase, unknown>();
let c: AddonCluster;

/** Polls less often than `c.eventually`, since dozens of cases poll at once. */
const eventually = <T>(check: () => Promise<T>, timeout = 120_000) =>
  poll(check, { clock: { now: c.now, run: c.sleep }, timeout, interval: 6000 });

async function follow(each: AdviceCase): Promise<void> {
  const { given, ask, says, isSelfHealing, steps = 1, works, within, listeners, pullError, restore, kill } = each;
  const namespace = `case-${cases.indexOf(each)}`;
  const terminal = openTerminal(c.cluster, c.io.clock!);
  const sh = (script: string, stdin?: string) => c.run(terminal.run(script, stdin));
  const ok = async (script: string, stdin?: string) => {
    const { code, stderr } = await sh(script, stdin);
    expect(code, `${script}\n${stderr}`).toBe(0);
  };
  const diagnose = async (reader = readerOf(c.cluster, c.now())) => {
    const [kind = '', name = ''] = ask.replace('@', namespace).split(' ');
    if (listeners) reader.inspect = async () => ({ time: c.now(), listeners, containers: [] });
    for (const { status } of pullError ? await c.run(reader.list<Pod>('Pod', namespace)) : [])
      for (const { state } of status?.containerStatuses ?? []) if (state?.waiting) state.waiting.message = pullError!;
    const isNamespaced = !/^(?:Node|Namespace|PersistentVolume)$/.test(kind);
    const why = await c.run(explain(reader, { kind, name, ...(isNamespaced && { namespace }) }));
    const findings = why?.findings ?? [];
    for (const { text, evidence } of findings) expect(evidence, text).not.toHaveLength(0);
    const others = findings.filter((found) => found !== why?.cause);
    const offered = [
      why?.fix?.command,
      ...others.map(({ fix }) => fix?.command),
      ...(why?.facts ?? []).map((fact) => /: (kubectl .*)$/.exec(fact)?.[1]),
    ];
    return {
      ...why,
      text: [
        why?.sentence,
        ...others.flatMap(({ text, fix }) => [text, fix?.text]),
        ...(why?.facts ?? []),
        why?.fix?.text,
      ].join(' '),
      command: offered.find((command) => command && isFixing(command)),
    };
  };

  await ok(`NS=${namespace}; kubectl create ns $NS; kubectl config set-context --current --namespace=$NS; sleep 1`);
  try {
    let beforeRetry: ClusterReader | undefined;
    for (const [index, step] of given.entries()) {
      if (each.isRetriedAtOnce && index === given.length - 1) {
        // A reader keeps each list that it has read.
        beforeRetry = readerOf(c.cluster, c.now());
        for (const kind of ['Pod', 'Event']) await c.run(beforeRetry.list(kind, namespace));
      }
      await (typeof step === 'string' ? ok(step) : ok('kubectl apply -f -', JSON.stringify(step)));
    }
    // The kubelet always goes first, so that every run has the same order.
    if (beforeRetry) await c.sleep(5000);
    if (kill) c.cluster.faults.kill(kill);
    const first = await eventually(async () => {
      const why = await diagnose(beforeRetry);
      expect(why.text).toMatch(says);
      return why;
    });
    if (!isSelfHealing) expect((await sh(works)).code, 'the symptom shows before the fix').not.toBe(0);
    else expect([first.state, first.fix?.text ?? 'Wait']).toEqual(['waiting', expect.stringMatching(/^Wait/)]);
    for (let step = 0; !isSelfHealing && step < steps; step++) {
      if (step > 0) await c.sleep(6000);
      const { command = '', text } = step === 0 ? first : await diagnose();
      expect(command, text).not.toBe('');
      // This terminal's current namespace is another one.
      await c.ok(command);
    }
    await eventually(() => ok(works), within);
    await eventually(async () => {
      const { command, text } = await diagnose();
      if (each.remains) expect(command, text).toMatch(each.remains);
      else expect(command, text).toBeUndefined();
    });
  } finally {
    if (restore) await ok(restore);
    else await sh('kubectl delete namespace $NS --wait=false');
  }
}

beforeAll(async () => {
  const networking = { ...defaultClusterConfig.networking, disableDefaultCNI: true };
  c = await startAddonCluster({ addons: [], config: { ...defaultClusterConfig, networking } });
  const attempt = (each: AdviceCase) => follow(each).catch((error) => failures.set(each, error));
  await attempt(podNetworkAdvice);
  await Promise.all(others.filter(({ restore }) => !restore).map(attempt));
  for (const each of others.filter(({ restore }) => restore)) await attempt(each);
}, 300_000);
afterAll(() => c?.stop());

test.each(cases.map((each) => [each.name, each] as const))('%s', (_, each) => {
  if (failures.has(each)) throw failures.get(each);
});
