// Gives the sandbox the objects of the course's `manifests`, once for each cluster that the page runs.

import { messageOf } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { ownIdPrefix } from '../../../cluster/browser/site.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { currentSandbox, readStored } from '../../../cluster/storage/index.ts';
import { loadCourse } from '../../../lessons/courses/load.ts';
import type { Features } from '../../state/features.ts';
import { pause } from '../../state/page-time.ts';

type Dependencies = Pick<Features, 'commands' | 'connection'>;

const pollMs = 300;

/** Bundled and imported lessons and exams are written for a cluster without the course's objects. */
const getsObjects = ({ owner } = currentSandbox) => !owner || owner.startsWith(ownIdPrefix);

class CourseObjects {
  isCreating = $state(false);
  /** One for each object that could not be created. */
  failures = $state.raw<string[]>([]);
  /** Resolves when the latest attempt has ended, whatever its result. */
  settled = Promise.resolve();
  readonly #page: Dependencies;
  readonly #cluster: Cluster;

  constructor(page: Dependencies, cluster: Cluster) {
    this.#page = page;
    this.#cluster = cluster;
    if (!cluster.readOnly && !cluster.real && getsObjects()) this.create();
  }

  create(): void {
    this.failures = [];
    this.settled = this.#create()
      .catch((error) => [messageOf(error)])
      .then((failures) => {
        this.failures = failures;
        this.isCreating = false;
      });
  }

  async #rest(milliseconds = pollMs): Promise<void> {
    await pause(milliseconds);
    if (this.#page.connection.cluster !== this.#cluster) throw new Error('the cluster has moved to another tab');
  }

  async #create(): Promise<string[]> {
    // The page has already reported a failed download.
    const objects = (await loadCourse().catch(() => undefined))?.objects ?? [];
    if (objects.length === 0) return [];
    const { createObjects } = await import('./create-objects.ts');
    // A link brings its author's objects, and the record of those that the author has had.
    while (readStored('arriving', undefined) !== undefined) await this.#rest();
    return createObjects(objects, {
      cluster: this.#cluster,
      commands: this.#page.commands,
      rest: (milliseconds) => this.#rest(milliseconds),
      onStart: () => (this.isCreating = true),
    });
  }
}

const instances = new WeakMap<Cluster, CourseObjects>();

/** The first call for a cluster starts the creation. */
export const courseObjectsOf = (page: Dependencies, cluster: Cluster): CourseObjects =>
  getOrInsert(instances, cluster, () => new CourseObjects(page, cluster));
