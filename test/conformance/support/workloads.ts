// What the workload conformance tests share: small workloads, and waiting for their pods.

import { expect } from 'vitest';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { memoryFiles } from '../../../src/base/files/memory-files.ts';
import { shellSplit } from '../../../src/base/lib/shell-commands.ts';
import { createKubeconfig, runKubectl } from '../../../src/tools/kubectl/index.ts';
import type { Cluster } from './cluster.ts';

// biome-ignore lint/suspicious/noExplicitAny: objects of every kind
export type Any = any;

export const template = (app: string, image = 'nginx:1.26') => ({
  metadata: { labels: { app } },
  spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'c', image }] },
});

/** A workload with a selector; its labels are found by `labelSelector=e2e=NAME`. */
export const set = (name: string, spec: object = {}) => ({
  metadata: { name, labels: { e2e: name } },
  spec: { selector: { matchLabels: { app: name } }, template: template(name), ...spec },
});

/** A pod of the app `name`. */
export const bare = (name: string, spec: object = {}, metadata: object = {}) => ({
  metadata: { name, labels: { app: name }, ...metadata },
  spec: { ...template(name).spec, ...spec },
});

export const conditionOf = (object: Any, type: string) =>
  object.status?.conditions?.find((condition: Any) => condition.type === type);
export const isReady = (pod: Any) => !pod.metadata.deletionTimestamp && conditionOf(pod, 'Ready')?.status === 'True';
export const allReady = (count: number, image?: string) => (pods: Any[]) =>
  pods.length === count &&
  pods.every((pod) => isReady(pod) && (image === undefined || pod.spec.containers[0].image === image));
export const uids = (pods: Any[]) => pods.map(({ metadata }) => metadata.uid).sort();
export const apps = (ns: string, plural: string) => `/apis/apps/v1/namespaces/${ns}/${plural}`;
export const core = (ns: string, plural: string) => `/api/v1/namespaces/${ns}/${plural}`;

interface Kit {
  /** Our kubectl in a namespace; its exit code must be 0. Returns its output. */
  kubectl(namespace: string, line: string, files?: Record<string, string>): Promise<string>;
  /** The pods of an app, once `holds`. */
  podsWhen(namespace: string, app: string, holds: (pods: Any[]) => boolean): Promise<Any[]>;
}

export function kitOf(cluster: Cluster): Kit {
  return {
    async kubectl(namespace, line, files = {}) {
      let output = '';
      const print = (data: string | Uint8Array) => {
        output += typeof data === 'string' ? data : new TextDecoder().decode(data);
      };
      const code = await runKubectl(shellSplit(`${line} -n ${namespace}`), {
        fetch: cluster.fetch,
        stdout: print,
        stderr: print,
        files: memoryFiles(files),
        clock: new ScaledClock(),
        config: createKubeconfig(),
      });
      expect(code, output).toBe(0);
      return output;
    },
    async podsWhen(namespace, app, holds) {
      const path = `${core(namespace, 'pods')}?labelSelector=app%3D${app}`;
      return (await cluster.until(path, ({ body }) => holds(body.items))).body.items;
    },
  };
}
