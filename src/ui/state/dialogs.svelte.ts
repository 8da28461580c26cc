// Which of the dialogs that several features can open are shown.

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
  /** A sandbox file or backup awaiting confirmation. */
  offeredFile = $state.raw<Blob | undefined>();

  /** Not counting an offered file, whose dialog comes with incoming links. */
  get isAnyOpen(): boolean {
    const ofStorage = [this.sandboxOpen, this.backupOpen, this.restore, this.learner];
    const ofCluster = [this.addonsOpen, this.kubeadmOpen, this.racksOpen, this.shareOpen, this.whatIfOpen];
    return [...ofStorage, ...ofCluster].some(Boolean);
  }
}
