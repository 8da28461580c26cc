// A simulated cluster shared by one test file, with its timeline rows.

import { beforeAll, expect } from 'vitest';
import { useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import { describeAction, hasFinalDescription } from '../../../explain/narrate/action-text.ts';
import { narrate } from '../../../explain/narrate/narrate.ts';
import { describeObserved, describeReason } from '../../../explain/narrate/observations.ts';
import { weightOf } from '../describe.ts';
import { Rows } from '../rows.ts';

export const core = '/api/v1/namespaces/default';
export const container = (image: string, more: object = {}) => ({ name: 'main', image, ...more });
export const pod = (name: string, spec: object) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
export const image = (text: string) => ({ spec: { template: { spec: { containers: [container(text)] } } } });

export function narratedCluster() {
  const { cluster, send } = useSimulatedCluster();
  let seq = 0;

  /** The rows since the last call, without background events. Random names become "new", "old" and "x", and nodes N. */
  async function narration(milliseconds = 10_000): Promise<string[]> {
    await cluster.simulation.run(milliseconds);
    const events = cluster.trace.events({ afterSeq: seq });
    seq = events.at(-1)?.seq ?? seq;
    const rows = new Rows({ folds: true, keeps: (event) => weightOf(event) === 'main' });
    rows.add(events);
    const actions = rows.newest(200).flatMap((row) => ('key' in row ? [row] : []));
    const lines = actions.map((action) => describeAction(action, cluster.trace));
    expect(actions.filter(hasFinalDescription).map((action) => describeAction(action))).toEqual(
      lines.filter((_, i) => hasFinalDescription(actions[i]!)),
    );
    const sets = [...new Set(lines.join(' ').match(/\bweb-\w{7,10}\b/g))];
    return lines.map((line) =>
      sets
        .reduce((text, set, i) => text.replaceAll(set, ['new', 'old', 'older'][i] ?? 'oldest'), line)
        .replace(/\b(\w+)-\w{5}\b/g, (name, set) => (/^(new|old|sum)$/.test(set) ? `${set}-x` : name))
        .replace(/\bnode-\d( and node-\d)?/g, 'N')
        .replace(/pvc-\w+…/g, 'pvc-x'),
    );
  }

  beforeAll(() => narration(0));

  /** Asserts that every event's observation and trigger are complete sentences. */
  function expectSentences(): void {
    const events = cluster.trace.events();
    const reasons = events.flatMap(({ causes = [] }) =>
      causes.flatMap((cause) => ('reason' in cause ? cause.reason : [])),
    );
    const sentences = new Set([
      ...events.map((event) => narrate(event, cluster.trace)),
      ...events.map(describeObserved).filter(Boolean),
      ...[...new Set(reasons)].map(describeReason),
    ]);
    expect(sentences.size).toBeGreaterThan(200);
    const raw = /^It observed: |^[a-z ]+\.$|undefined|NaN|\[object|[{}]|[^.!?)]$/;
    expect([...sentences].filter((sentence) => raw.test(sentence))).toEqual([]);
  }

  return { send, narration, expectSentences, cluster: () => cluster };
}
