// The type of a test case that follows a diagnosis's advice, and builders for its workloads.

import type { SocketAddress } from '../../kubernetes/cri/inspection.ts';
import { deployment, type Json } from './stuck-state.ts';

/** Scripts run in the terminal's shell, in the case's own namespace, whose name is `$NS`. */
export interface AdviceCase {
  name: string;
  /** Objects to apply and scripts to run, in order. */
  given: (Json | string)[];
  /** "Kind name"; @ is the case's namespace. */
  ask: string;
  says: RegExp;
  /** The advice is to wait, and the symptom must go by itself. */
  isSelfHealing?: boolean;
  /**
   * The kubelet's watch sees the last step of `given` within milliseconds, so the first diagnosis gets the pods and Events
   * from before that step.
   */
  isRetriedAtOnce?: boolean;
  /** How many commands in a row it takes. Default: 1. */
  steps?: number;
  /** A script that fails while the symptom lasts. */
  works: string;
  /** The command of the next advice, where the first one only leads to the cause. */
  remains?: RegExp;
  /** How many ms the symptom may last after the advice. Default: two minutes. */
  within?: number;
  /** What a Linux node would observe in the case's pods. */
  listeners?: SocketAddress[];
  /** What a Linux node would report about an image that it cannot pull. */
  pullError?: string;
  /** A script that restores the nodes. A case that has one runs alone. */
  restore?: string;
  /** A node that is down from the end of `given` on. */
  kill?: string;
}

/** A script that succeeds if a field has a value. */
export const has = (object: string, path: string, value: string | number) =>
  `[ "$(kubectl get ${object} -o jsonpath='{${path}}')" = '${value}' ]`;

export const isReady = (pod: string) => has(`pod ${pod}`, '.status.conditions[?(@.type=="Ready")].status', 'True');

/** A workload named `app`, with one replica unless it is a DaemonSet. */
export function workload(kind: string, container: Json = {}, more: Json = {}, podSpec: Json = {}): Json {
  const { spec, ...rest } = deployment('app', container) as { spec: Json & { template: { spec: Json } } };
  const template = { ...spec.template, spec: { ...spec.template.spec, terminationGracePeriodSeconds: 1, ...podSpec } };
  return { ...rest, kind, spec: { ...spec, replicas: kind === 'DaemonSet' ? undefined : 1, template, ...more } };
}

export const resource = (apiVersion: string, kind: string, name: string, fields: Json): Json => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});
