// The nodes of the scheduler assignment, and the rules for placing pods on them.
//
// Invariant: the nodes are not in the API server, and their names and order reveal nothing. The program can learn about
// one only from `examine`, which is counted.

import type { Pod } from '../api/generated/types.ts';
import { pods } from '../client/index.ts';
import { pick, shuffled } from '../env/random.ts';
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
  /** GPU nodes are tainted. */
  gpu: boolean;
  cordoned: boolean;
}

const resources = ['cpu', 'memory'] as const;
const units = { cpu: 'm', memory: 'Mi' };
const taint = { key: 'gpu', effect: 'NoSchedule' };

export class Cell {
  readonly machines: ReadonlyMap<string, Machine>;
  readonly #world: ScenarioRun;
  readonly #requests = new Map<string, Resources>();
  readonly #changes: string[] = [];

  constructor(world: ScenarioRun, size: number, gpus: number) {
    const { random } = world;
    const hasGpu = shuffled(
      random,
      Array.from({ length: size }, (_, i) => i < gpus),
    );
    this.#world = world;
    this.machines = new Map(
      hasGpu.map((gpu, i) => {
        const name = `node-${i + 1}`;
        const labels = { disk: pick(random, ['ssd', 'hdd']), ...(gpu && { gpu: 'true' }) };
        const [cpu, memory] = [pick(random, [3000, 4000]), pick(random, [6144, 8192])];
        return [name, { name, labels, gpu, cordoned: false, cpu, memory }];
      }),
    );
    world.on(pods, ({ object }) => object.spec.nodeName && this.#recordState());
  }

  /** Leaves out the idle nodes, of which there can be a thousand. */
  #recordState(): void {
    const { recording } = this.#world;
    if (!recording) return;
    const usage = this.usage();
    const lines = [...this.machines.values()]
      .filter(({ name, cordoned }) => cordoned || usage.has(name))
      .map((machine) => {
        const used = usage.get(machine.name);
        const shares = resources.map((each) => `${each} ${used?.[each] ?? 0}/${machine[each]}${units[each]}`);
        return `${machine.name}: ${shares.join(', ')}${machine.cordoned ? ', cordoned' : ''}`;
      });
    recording.external('Nodes with pods or a cordon', lines);
  }

  /** The `nodes` export of drydock.ts, for one incarnation. */
  client(replica: string, onExamine: () => void): object {
    const { recording } = this.#world;
    let seen = this.#changes.length;
    return {
      names: () => {
        recording?.note(replica, `calls nodes.names(): ${this.machines.size} names`, 'read');
        return [...this.machines.keys()];
      },
      changed: () => {
        const names = this.#changes.slice(seen);
        seen = this.#changes.length;
        recording?.note(replica, `calls nodes.changed(): ${names.join(', ') || 'none'}`, 'read');
        return names;
      },
      examine: (name: string) => {
        const machine = this.machines.get(name);
        if (!machine) throw rejection('NotFound', `there is no node ${JSON.stringify(name)}`);
        onExamine();
        const { labels, gpu, cordoned, cpu, memory } = machine;
        recording?.note(
          replica,
          `calls nodes.examine(${name}): ${cpu}m, ${memory}Mi, disk=${labels['disk']}${gpu ? ', gpu' : ''}${cordoned ? ', cordoned' : ''}`,
          'read',
        );
        return {
          apiVersion: 'v1',
          kind: 'Node',
          metadata: { name, labels },
          spec: { unschedulable: cordoned, taints: gpu ? [taint] : [] },
          status: { allocatable: { cpu: `${cpu / 1000}`, memory: `${memory / 1024}Gi` } },
        };
      },
    };
  }

  setCordoned(machine: Machine, cordoned: boolean): void {
    machine.cordoned = cordoned;
    this.#changes.push(machine.name);
    this.#world.recording?.note('kubectl', `${cordoned ? 'cordons' : 'uncordons'} ${machine.name}`);
    this.#recordState();
  }

  async createPod(
    name: string,
    { cpu, memory }: Resources,
    nodeSelector: Record<string, string>,
    schedulerName: string,
  ) {
    this.#requests.set(name, { cpu, memory });
    const requests = { cpu: `${cpu}m`, memory: `${memory}Mi` };
    const spec = {
      schedulerName,
      nodeSelector,
      automountServiceAccountToken: false,
      tolerations: nodeSelector['gpu'] ? [{ ...taint, operator: 'Exists' }] : [],
      containers: [{ name: 'app', image: 'app:1', resources: { requests } }],
    };
    await this.#world.client.create(pods, { metadata: { name, namespace: 'default' }, spec });
  }

  /** The constraint that keeps a pod off a node, if any. */
  conflict({ spec: { nodeSelector = {} } }: Pod, { labels, gpu, cordoned }: Machine): string | undefined {
    const missing = Object.entries(nodeSelector).find(([key, value]) => labels[key] !== value);
    if (missing) return `lacks the label ${missing.join('=')} of its nodeSelector`;
    if (gpu && !nodeSelector['gpu']) return 'has the taint gpu:NoSchedule, which the pod does not tolerate';
    return cordoned ? 'is cordoned' : undefined;
  }

  /** The requests of the bound pods, by node. */
  usage(): Map<string, Resources> {
    const usage = new Map<string, Resources>();
    for (const pod of this.#world.mirror.all(pods))
      if (pod.spec.nodeName) usage.set(pod.spec.nodeName, this.plus(pod, usage.get(pod.spec.nodeName)));
    return usage;
  }

  plus({ metadata }: Pod, used: Resources = { cpu: 0, memory: 0 }): Resources {
    const { cpu = 0, memory = 0 } = this.#requests.get(metadata.name) ?? {};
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
