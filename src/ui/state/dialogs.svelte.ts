// Which of the dialogs that several features can open are shown.

import type { RecordedExploration } from '../../experiments/explore/record-runs.ts';

export class Dialogs {
  sandboxOpen = $state(false);
  backupOpen = $state(false);
  learner = $state<'choose' | 'erase'>();
  /** Without a file, the dialog asks for one. */
  restore = $state.raw<{ file?: Blob } | undefined>();
  addonsOpen = $state(false);
  kubeadmOpen = $state(false);
  racksOpen = $state(false);
  shareOpen = $state(false);
  whatIfOpen = $state(false);
  /** The name of the program's file. */
  explore = $state<string>();
  exploreReplay = $state.raw<RecordedExploration>();
  /** A sandbox file or backup awaiting confirmation. */
  offeredFile = $state.raw<Blob | undefined>();

  /** Not counting an offered file, whose dialog comes with incoming links. */
  get isAnyOpen(): boolean {
    const ofStorage = [this.sandboxOpen, this.backupOpen, this.restore, this.learner];
    const ofCluster = [this.addonsOpen, this.kubeadmOpen, this.racksOpen, this.shareOpen, this.whatIfOpen];
    return [...ofStorage, ...ofCluster, this.explore, this.exploreReplay].some(Boolean);
  }
}
