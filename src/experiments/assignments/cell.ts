// The nodes of the scheduler assignment, and the rules for placing pods on them.
//
// Invariant: the nodes are not in the API server, and their names and order reveal nothing. The program can learn about
// one only from `examine`, which is counted.

import { pick } from '../../base/env/random.ts';
import { qualifiedName } from '../../cluster/in-process/mirror.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { pods } from '../../kubernetes/client/index.ts';
import { rejection } from './external.ts';
import type { ScenarioRun } from './world.ts';

/** Millicores and MiB. */
interface Resources {
  cpu: number;
  memory: number;
}

export interface Machine extends Resources {
  name: string;
  labels: Record<string, string>;
  /** The keys of its taints. */
  taints: string[];
  cordoned: boolean;
}

export interface PodOptions extends Resources {
  nodeSelector?: Record<string, string>;
  /** The keys of its tolerations. */
  tolerates?: string[];
  scheduler?: string;
  namespace?: string;
  finalizers?: string[];
}

export const schedulerName = 'packer';

const resources = ['cpu', 'memory'] as const;
const units = { cpu: 'm', memory: 'Mi' };
const taintOf = (key: string) => ({ key, effect: key === 'maintenance' ? 'NoExecute' : 'NoSchedule' });
const isFinished = ({ status }: Pod) => status?.phase === 'Succeeded' || status?.phase === 'Failed';

const summaryOf = ({ labels, taints, cordoned }: Machine) =>
  [
    ...Object.entries(labels).map((label) => label.join('=')),
    ...taints.map((key) => `taint ${key}`),
    cordoned ? 'cordoned' : 'schedulable',
  ].join(', ');

export class Cell {
  readonly machines: ReadonlyMap<string, Machine>;
  readonly #world: ScenarioRun;
  readonly #requests = new Map<string, Resources>();
  readonly #changes: string[] = [];

  constructor(world: ScenarioRun, size: number) {
    const { random } = world;
    this.#world = world;
    this.machines = new Map(
      Array.from({ length: size }, (_, i) => {
        const name = `node-${i + 1}`;
        const labels = { disk: pick(random, ['ssd', 'hdd']) };
        const cpu = pick(random, [3000, 4000]);
        const memory = pick(random, [6144, 8192]);
        return [name, { name, labels, taints: [], cordoned: false, cpu, memory }];
      }),
    );
    world.on(pods, ({ object }) => {
      if (object.spec.nodeName) this.#recordState();
    });
  }

  /** Leaves out the idle nodes, of which there can be a thousand. */
  #recordState(): void {
    const { recording } = this.#world;
    if (!recording) return;
    const usage = this.usage();
    const lines = [...this.machines.values()]
      .filter(({ name }) => this.#changes.includes(name) || usage.has(name))
      .map((machine) => {
        const used = usage.get(machine.name);
        const shares = resources.map((each) => `${each} ${used?.[each] ?? 0}/${machine[each]}${units[each]}`);
        return `${machine.name}: ${shares.join(', ')}, ${summaryOf(machine)}`;
      });
    recording.external('Nodes with pods or changes', lines);
  }

  /** The `nodes` export of drydock.ts, for one incarnation. */
  client(replica: string, onExamine: () => void): object {
    const { recording } = this.#world;
    let reportedChanges = this.#changes.length;
    return {
      names: () => {
        recording?.note(replica, `calls nodes.names(): ${this.machines.size} names`, 'read');
        return [...this.machines.keys()];
      },
      changed: () => {
        const names = [...new Set(this.#changes.slice(reportedChanges))];
        reportedChanges = this.#changes.length;
        recording?.note(replica, `calls nodes.changed(): ${names.join(', ') || 'none'}`, 'read');
        return names;
      },
      examine: (name: string) => {
        const machine = this.machines.get(name);
        if (!machine) throw rejection('NotFound', `there is no node ${JSON.stringify(name)}`);
        onExamine();
        const { labels, taints, cordoned, cpu, memory } = machine;
        recording?.note(replica, `calls nodes.examine(${name}): ${cpu}m, ${memory}Mi, ${summaryOf(machine)}`, 'read');
        return {
          apiVersion: 'v1',
          kind: 'Node',
          metadata: { name, labels },
          spec: { unschedulable: cordoned, taints: taints.map(taintOf) },
          status: { allocatable: { cpu: `${cpu / 1000}`, memory: `${memory / 1024}Gi` } },
        };
      },
    };
  }

  update(machine: Machine, change: Partial<Machine>): Machine {
    Object.assign(machine, change);
    this.#changes.push(machine.name);
    this.#world.recording?.note('kubectl', `updates ${machine.name}: ${summaryOf(machine)}`);
    this.#recordState();
    return machine;
  }

  async createPod(name: string, options: PodOptions): Promise<void> {
    const { cpu, memory, nodeSelector = {}, tolerates = [], namespace = 'default', finalizers } = options;
    this.#requests.set(qualifiedName({ name, namespace }), { cpu, memory });
    const requests = { cpu: `${cpu}m`, memory: `${memory}Mi` };
    const spec = {
      schedulerName: options.scheduler ?? schedulerName,
      nodeSelector,
      automountServiceAccountToken: false,
      tolerations: tolerates.map((key) => ({ ...taintOf(key), operator: 'Exists' })),
      containers: [{ name: 'app', image: 'app:1', resources: { requests } }],
    };
    await this.#world.client.create(pods, { metadata: { name, namespace, finalizers }, spec });
  }

  /** The constraint that keeps a pod off a node, if any. */
  conflict(
    { spec: { nodeSelector = {}, tolerations = [] } }: Pod,
    { labels, taints, cordoned }: Machine,
  ): string | undefined {
    const missing = Object.entries(nodeSelector).find(([key, value]) => labels[key] !== value);
    if (missing) return `lacks the label ${missing.join('=')} of its nodeSelector`;
    const untolerated = taints.find((taint) => !tolerations.some(({ key }) => key === taint));
    if (untolerated) return `has the untolerated taint ${untolerated}`;
    return cordoned ? 'is cordoned' : undefined;
  }

  /** The requests of the bound pods that have not finished, by node. */
  usage(): Map<string, Resources> {
    const usage = new Map<string, Resources>();
    for (const pod of this.#world.mirror.all(pods))
      if (pod.spec.nodeName && !isFinished(pod))
        usage.set(pod.spec.nodeName, this.plus(pod, usage.get(pod.spec.nodeName)));
    return usage;
  }

  /** The node in use with the least CPU requested. */
  emptiest(): Machine | undefined {
    const [first] = [...this.usage()].sort(([, a], [, b]) => a.cpu - b.cpu);
    return first && this.machines.get(first[0]);
  }

  /** Adds a pod's requests to `used`. */
  plus({ metadata }: Pod, used: Resources = { cpu: 0, memory: 0 }): Resources {
    const { cpu = 0, memory = 0 } = this.#requests.get(qualifiedName(metadata)) ?? {};
    return { cpu: used.cpu + cpu, memory: used.memory + memory };
  }

  /** The resource of which a node has too little, if any. */
  excess(used: Resources, machine: Machine): string | undefined {
    const over = resources.find((each) => used[each] > machine[each]);
    return over && `${used[over]}${units[over]} of ${over}, but it has ${machine[over]}${units[over]}`;
  }

  /** The mean, over the nodes that have pods, of the requested percentage of their fuller resource. */
  packing(): number {
    const shares = [...this.usage()].map(([name, used]) =>
      Math.max(...resources.map((each) => used[each] / (this.machines.get(name)?.[each] ?? 1))),
    );
    return (100 * shares.reduce((sum, share) => sum + share, 0)) / (shares.length || 1);
  }
}
