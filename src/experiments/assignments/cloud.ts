// The cloud provider of the operator assignment: the `cloud` export of drydock.ts.

import type { Instance } from '../../cluster/user-code/drydock.ts';
import { ExternalService, rejection } from './external.ts';
import type { Interceptor } from './interceptor.ts';
import type { Replica } from './replicas.ts';
import type { World } from './simulation/world.ts';
import type { ScenarioRun } from './world.ts';

function sizeOf(size: unknown): number {
  if (typeof size === 'number' && size > 0) return size;
  throw rejection('Invalid', `size must be a positive number, not ${JSON.stringify(size)}`);
}

const uidPattern = /(?<start>[0-9a-f]{8})(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** A quotation mark with any colon or comma that follows it, or a bare comma. */
const jsonPunctuation = /"([:,]?)|,/g;
const maxBriefLength = 200;
const maxCallLatencyMs = 400;
const maxListLatencyMs = 2000;

/** Drops a quotation mark, and puts a space after a colon or comma. */
function spaced(match: string, separator = match): string {
  return separator === '' ? '' : `${separator} `;
}

/** A value on one short line. A UID is cut to the eight digits that reports show. */
const brief = (value: unknown) =>
  (JSON.stringify(value) ?? '')
    .replace(uidPattern, '$<start>…')
    .replace(jsonPunctuation, spaced)
    .slice(0, maxBriefLength);

type CreateOptions = Partial<Instance> & { idempotencyKey?: string };

/** Carries the calls of the replicas, with latency and faults. `call` has the method with its arguments, for reports. */
export interface CloudConnection<R> {
  read<T>(replica: R, call: string, effect: () => T): Promise<T>;
  write<T>(replica: R, call: string, effect: () => T, method: string): Promise<T>;
}

/** The connection of a graded run, whose faults are random or scripted. */
export function gradedConnection(world: ScenarioRun, calls: Interceptor): CloudConnection<Replica> {
  const service = new ExternalService(world, calls, 'cloud', maxCallLatencyMs);
  // Slow, so that objects can appear while it runs.
  const listing = new ExternalService(world, calls, 'cloud list', maxListLatencyMs);
  return { read: listing.read.bind(listing), write: service.write.bind(service) };
}

export class Cloud<R extends { name: string } = Replica> {
  readonly instances = new Map<string, Instance>();
  /** When the program called `create` for each of its instances. Those of other teams are absent. */
  readonly requested = new Map<string, number>();
  onChange: ((replica: string, verb: 'resized' | 'deleted', id: string) => void) | undefined;
  readonly #world: World;
  readonly #connection: CloudConnection<R>;
  readonly #idDigits: number;
  /** Instance IDs by idempotency key. A key outlives its instance. */
  readonly #keys = new Map<string, string>();
  #created = 0;

  constructor(world: World, connection: CloudConnection<R>, idDigits = 1) {
    this.#world = world;
    this.#connection = connection;
    this.#idDigits = idDigits;
    this.#recordState();
  }

  clientFor(replica: R): object {
    const connection = this.#connection;
    const { recording } = this.#world;
    return {
      list: () => {
        recording?.note(replica.name, 'calls cloud.list()', 'read');
        return connection.read(replica, 'cloud.list()', () => {
          const instances = [...this.instances.values()];
          const listed = instances.map(({ id, size }) => `${id} (size ${size})`).join(', ');
          recording?.note('cloud', `lists for ${replica.name}: ${listed || 'no instances'}`, 'read');
          return structuredClone(instances);
        });
      },
      create: (options?: CreateOptions) => {
        // The tags come last, because the diagram cuts a long label.
        const { size, idempotencyKey, tags } = options ?? {};
        const repeated = idempotencyKey && this.#keys.has(idempotencyKey);
        const call = `cloud.create(${brief({ size, idempotencyKey, tags })})${repeated ? ' again' : ''}`;
        const now = this.#world.elapsed();
        return connection.write(replica, call, () => structuredClone(this.#create(options ?? {}, now)), 'create');
      },
      resize: (id: string, size: unknown) => {
        const resize = () => {
          this.#get(id).size = sizeOf(size);
          this.#changed(`resizes ${id} to ${size}`);
          this.onChange?.(replica.name, 'resized', id);
        };
        return connection.write(replica, `cloud.resize(${id}, ${size})`, resize, 'resize');
      },
      delete: (id: string) => {
        const remove = () => {
          this.instances.delete(this.#get(id).id);
          this.#changed(`deletes ${id}`);
          this.onChange?.(replica.name, 'deleted', id);
        };
        return connection.write(replica, `cloud.delete(${id})`, remove, 'delete');
      },
    };
  }

  createForOtherTeam(size: number, tags: Instance['tags']): void {
    this.#create({ size, tags });
  }

  #changed(what: string): void {
    this.#world.recording?.note('cloud', what);
    this.#recordState();
  }

  #recordState(): void {
    this.#world.recording?.external(
      'Cloud instances',
      [...this.instances.values()].map(({ id, size, tags }) => `${id}: size ${size}, tags ${brief(tags)}`),
    );
  }

  #get(id: string): Instance {
    const instance = this.instances.get(id);
    if (!instance) throw rejection('NotFound', `instance ${id} does not exist`);
    return instance;
  }

  #create({ size, tags = {}, idempotencyKey: key }: CreateOptions, requested?: number): Instance {
    const known = key && this.#keys.get(key);
    if (known && !this.instances.has(known))
      throw rejection('Gone', `the idempotency key "${key}" belongs to ${known}, which has been deleted`);
    if (known) return this.#get(known);
    const instance = { size: sizeOf(size), tags, id: `db-${String(++this.#created).padStart(this.#idDigits, '0')}` };
    this.instances.set(instance.id, instance);
    if (requested !== undefined) this.requested.set(instance.id, requested);
    if (key) this.#keys.set(key, instance.id);
    this.#changed(`creates ${instance.id}${requested === undefined ? ' for another team' : ''}`);
    return instance;
  }
}
