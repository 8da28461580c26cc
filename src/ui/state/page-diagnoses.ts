// Runs diagnoses against the page's watched lists, falling back to the API.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { faultStateOf } from '../../cluster/fault-state.ts';
import { createClusterReader } from '../../explain/create-reader.ts';
import {
  type ClusterReader,
  type Diagnosis,
  type Explanation,
  explain,
  type ObjectKey,
} from '../../explain/diagnose/diagnose.ts';
import type { FailedConnection } from '../../explain/diagnose/network/connection.ts';
import { findStuck, type Stuck } from '../../explain/diagnose/stuck.ts';
import { examMode } from './exam-mode.svelte.ts';
import type { Features } from './features.ts';
import type { KubeObject } from './kube.ts';
import { NodeReader } from './node-reader.ts';

export type Dependencies = Pick<Features, 'connection' | 'lists' | 'namespaceFilter' | 'stepping'>;

export class PageDiagnoses {
  readonly #page: Dependencies;
  readonly #nodes = new NodeReader(
    async (path, init) => this.#page.connection.cluster?.fetch(path, init) ?? Response.error(),
  );

  constructor(page: Dependencies) {
    this.#page = page;
  }

  /** Undefined while the page shows the present, and time passes. */
  get #timeline(): 'rewound' | 'paused' | undefined {
    if (this.#page.connection.past) return 'rewound';
    return this.#page.stepping.conductor.paused ? 'paused' : undefined;
  }

  /** The node that runs a process as a static pod. Undefined while rewound, because nodes have no history. */
  readonly hostOf = async (process: string) => {
    const { cluster, past } = this.#page.connection;
    const node = this.#page.connection.nodeOf(process);
    if (!cluster || !node || past) return undefined;
    return (await import('../../cluster/node-client.ts')).connectNode(cluster, node);
  };

  /** Nodes have no history, and reading a paused one would run it. */
  readonly #servicesOf = async (node: string) => {
    const { cluster } = this.#page.connection;
    if (!cluster || this.#timeline) return undefined;
    return (await import('../../cluster/read-node-services.ts')).readNodeServices(cluster, node, dilatedClock);
  };

  async explain(key: ObjectKey): Promise<Diagnosis | undefined> {
    const reader = this.#reader();
    return reader && explain({ ...reader, servicesOf: this.#servicesOf }, key);
  }

  /** An object's diagnosis and its context, as Markdown. */
  async report(key: ObjectKey): Promise<string | undefined> {
    const { objectReport } = await import('../../explain/report/report.ts');
    const reader = this.#reader();
    return reader && objectReport({ ...reader, servicesOf: this.#servicesOf }, key, { timeline: this.#timeline });
  }

  /** What a value of an object's summary means. */
  async figure(object: KubeObject, name: string): Promise<string | undefined> {
    const { explainSummaryValue } = await import('../../explain/fields/summary-values.ts');
    const reader = this.#reader();
    return reader && explainSummaryValue(reader, object, name);
  }

  /** Whether a pod reaches another one or a Service, and why not. */
  async reach(from: ObjectKey, to: ObjectKey): Promise<Explanation | undefined> {
    const { explainReachability } = await import('../../explain/diagnose/network/reachability.ts');
    const reader = this.#reader();
    return reader && explainReachability(reader, from, to);
  }

  /** Why a pod's connection failed. */
  async call(call: FailedConnection): Promise<string | undefined> {
    const { explainConnection } = await import('../../explain/diagnose/network/connection.ts');
    const reader = this.#reader('fresh');
    return reader && explainConnection(reader, call);
  }

  /** A stuck object in the selected namespaces. */
  async findStuck(): Promise<Stuck | undefined> {
    const reader = this.#reader();
    return reader && findStuck(reader, (namespace) => this.#page.namespaceFilter.includes(namespace));
  }

  #reader(fresh?: 'fresh'): ClusterReader | undefined {
    const page = this.#page;
    const cluster = page.connection.cluster;
    if (!cluster || examMode.on) return undefined;
    const racks = page.connection.past ? undefined : cluster.config.racks;
    return createClusterReader({
      fetch: (path, init) => page.connection.read(path, init),
      now: page.connection.past?.time ?? cluster.clock.now(),
      steps: cluster.clock.timeSync?.steps,
      slowedAt: cluster.clock.slowedAt,
      processes: page.connection.processes,
      faults: page.connection.past ? undefined : faultStateOf(cluster),
      hostOf: this.hostOf,
      underlay: racks && { racks, faults: cluster.faults.router },
      readNode: async (path, pod) => {
        if (page.connection.past) return undefined;
        return fresh
          ? this.#nodes.read(path)
          : this.#nodes.readCached(path, pod, cluster.clock.now(), page.stepping.conductor.paused);
      },
      known: (kind) => {
        const list = page.lists.ofKind(kind);
        return list?.state === 'live' || list?.state === 'broken' ? (list.all as KubeObject[]) : undefined;
      },
    });
  }
}
