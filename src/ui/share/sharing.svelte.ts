// State for opening sandboxes, including the setup that continues after the page reloads.

import { messageOf } from '../../base/lib/errors.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isBackup } from '../../cluster/sandbox/backup-magic.ts';
import type { RecipeSteps } from '../../cluster/sandbox/sandbox-recipe.ts';
import { readStored, removeStored, writeStored } from '../../cluster/storage/index.ts';
import { sentenceOf } from '../sandboxes/format.ts';
import type { Features } from '../state/features.ts';
import type { Origin } from './contents.ts';
import { removeLinkFromUrl, sandboxIn } from './link.ts';
import type { Offer } from './offer.ts';

type Dependencies = Pick<Features, 'commands' | 'connection' | 'dialogs'>;

interface Arriving extends RecipeSteps {
  note: string;
  /** Number of completed actions, for resuming after a reload. */
  done?: number;
}

export class Sharing {
  /** The sandbox awaiting confirmation. */
  offered = $state.raw<Offer | undefined>();
  /** Why the link or file cannot be opened. */
  refused = $state('');
  /** Setup progress of an opened sandbox. */
  progress = $state('');
  /** The author's note, until dismissed. */
  note = $state(readStored('shared-note', ''));
  readonly #page: Dependencies;
  #replayingOn: Cluster | undefined;

  constructor(page: Dependencies) {
    this.#page = page;
  }

  /** Offers the sandbox in the page's URL, if any. */
  async readAddress(): Promise<void> {
    try {
      const file = sandboxIn(location.hash);
      if (file) await this.offer(file, 'link');
    } catch (error) {
      this.refused = messageOf(error);
    }
  }

  async offer(file: Blob, origin: Origin): Promise<void> {
    this.refused = '';
    this.offered = undefined;
    try {
      // `readOffer` reports a file that cannot be read.
      if (origin === 'file' && (await isBackup(file).catch(() => false))) {
        this.#page.dialogs.restore = { file };
        return;
      }
      const { readOffer } = await import('./offer.ts');
      this.offered = await readOffer(file, origin);
    } catch (error) {
      this.refused = sentenceOf(error);
    }
  }

  decline(): void {
    this.offered = undefined;
    this.refused = '';
    removeLinkFromUrl();
  }

  /** Runs the opened sandbox's recipe, or the rest of it after a reload or a move to this tab. */
  async arrive(): Promise<void> {
    const arriving = readStored<Arriving | undefined>('arriving', undefined);
    const { cluster } = this.#page.connection;
    if (!arriving || !cluster || cluster === this.#replayingOn) return;
    this.#replayingOn = cluster;
    this.note = arriving.note;
    writeStored('shared-note', arriving.note);
    this.progress = 'Setting up the shared cluster…';
    const [{ actionsOf, restoreFaults, runAction, nodesJoined }, kubectlModule] = await Promise.all([
      import('./run-recipe.ts'),
      this.#page.commands.loadKubectl(),
    ]);
    const context = { cluster, kubectlModule, io: this.#page.commands.kubectlIo() };
    const actions = actionsOf(arriving);
    if (actions.length > 0) await nodesJoined(context);
    let errorMessage = '';
    if (!arriving.done) {
      const { addonsReady } = await import('./addons.ts');
      errorMessage = await addonsReady(cluster.config, context.io);
    }
    restoreFaults(context, actions.slice(0, arriving.done ?? 0));
    for (const [i, action] of [...actions.entries()].slice(arriving.done)) {
      if (actions.length > 1) this.progress = `Setting up the shared cluster: step ${i + 1} of ${actions.length}.`;
      errorMessage = (await runAction(context, action)) || errorMessage;
      // Another tab has taken over, and continues from the stored step.
      if (this.#page.connection.cluster !== cluster) return;
      writeStored('arriving', { ...arriving, done: i + 1 });
    }
    removeStored('arriving');
    this.progress = errorMessage ? `The shared cluster was only partly set up: ${errorMessage}` : '';
  }

  dismiss(): void {
    this.note = '';
    this.progress = '';
    removeStored('shared-note');
  }
}

const instances = new WeakMap<Features['connection'], Sharing>();

/** One instance per workspace. */
export function sharingOf(page: Dependencies): Sharing {
  return getOrInsert(instances, page.connection, () => new Sharing(page));
}
